#:property RestorePackagesWithLockFile=false
// Writes made-up hourly vehicle counts of three cities over 20 weeks. recent.csv has the last 14 days of the capital.
const int Hours = 20 * 7 * 24, RecentHours = 14 * 24;
const string Header = "time,vehicles";
var random = new Random(1);
var start = new DateTime(2025, 1, 6);

// The capital has two rush hours, the port has three shifts on six days, and the resort is busiest at weekends.
string[] capital = Write("capital", 3000, (hour, day) =>
    IsWeekend(day) ? 0.5 * Peak(hour, 14, 4) : Peak(hour, 8, 1.5) + Peak(hour, 17, 2));
Write("port", 900, (hour, day) =>
    day == DayOfWeek.Sunday ? 0.1 : Peak(hour, 6, 1) + Peak(hour, 14, 1) + (0.6 * Peak(hour, 22, 1)));
Write("resort", 400, (hour, day) =>
    (IsWeekend(day) ? 1 : 0.4) * (Peak(hour, 11, 2) + (0.7 * Peak(hour, 19, 2))));
File.WriteAllLines("recent.csv", capital[^RecentHours..].Prepend(Header));

// The level drifts slowly, and rain keeps some drivers at home. The tables record neither.
string[] Write(string city, double level, Func<int, DayOfWeek, double> rhythm)
{
    var rows = new string[Hours];
    double weather = 1;
    for (int hour = 0; hour < Hours; hour++)
    {
        DateTime time = start.AddHours(hour);
        if (time.Hour == 0)
        {
            level *= 1.001 + Noise(0.004);
            weather = random.NextDouble() < 0.25 ? 0.88 : 1;
        }

        double vehicles = level * weather * (0.1 + rhythm(time.Hour, time.DayOfWeek)) * Math.Exp(Noise(0.1));
        rows[hour] = FormattableString.Invariant($"{time:yyyy-MM-dd HH:mm},{vehicles:0}");
    }

    File.WriteAllLines($"{city}.csv", rows.Prepend(Header));
    return rows;
}

bool IsWeekend(DayOfWeek day) => day is DayOfWeek.Saturday or DayOfWeek.Sunday;

double Peak(int hour, int at, double width) => Math.Exp(-0.5 * Math.Pow((hour - at) / width, 2));

double Noise(double deviation) =>
    deviation * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
