#:property RestorePackagesWithLockFile=false
// Writes made-up hourly readings of four presses at each of three plants, and whether the press failed in the next 24 hours.
// today.csv has three days of two presses at a fourth plant, without that column. Its press-2 is about to fail.
const int Hours = 35 * 24, Presses = 4, WarningHours = 24, RecentHours = 72;
const string Header = "time,machine,vibration_mm_s,temperature_c,current_a";
var random = new Random(1);
var start = new DateTime(2025, 3, 3);

foreach ((string plant, double hall) in new[] { ("north", 16.0), ("south", 27.0), ("east", 21.0) })
{
    using var file = new StreamWriter($"{plant}.csv");
    file.WriteLine($"{Header},fails_within_24h");
    for (int press = 1; press <= Presses; press++)
    {
        foreach ((string readings, int hoursLeft) in Press(press, start, Hours, hall, Lifetime()))
        {
            file.WriteLine($"{readings},{(hoursLeft <= WarningHours ? "yes" : "no")}");
        }
    }
}

DateTime later = start.AddHours(Hours);
var today = Press(1, later, RecentHours, hall: 21, hoursLeft: 200)
    .Concat(Press(2, later, RecentHours, hall: 21, hoursLeft: RecentHours + 8));
File.WriteAllLines("today.csv", today.Select(row => row.Readings).Prepend(Header));

// Each press has its own normal levels. A bearing wears out over one or two days, and is replaced when it fails.
IEnumerable<(string Readings, int HoursLeft)> Press(int number, DateTime from, int hours, double hall, int hoursLeft)
{
    double normalVibration = Between(2, 5), normalWarmth = Between(20, 32), wearHours = Between(30, 50);
    for (int hour = 0; hour < hours; hour++)
    {
        DateTime time = from.AddHours(hour);
        double load = (time.Hour is >= 6 and < 22 ? 0.8 : 0.5) + Noise(0.08);
        double wear = Math.Max(0, 1 - (hoursLeft / wearHours));
        double vibration = normalVibration + load + (1.5 * wear) + Noise(0.3);
        double temperature = hall + normalWarmth + (10 * load) + (6 * wear) + Noise(1.5);
        double current = 12 + (9 * load) + Noise(0.4);
        FormattableString readings = $"{time:yyyy-MM-dd HH:mm},press-{number},{vibration:0.00},{temperature:0.0},{current:0.0}";
        yield return (FormattableString.Invariant(readings), hoursLeft);
        if (--hoursLeft == 0)
        {
            (hoursLeft, wearHours) = (Lifetime(), Between(30, 50));
        }
    }
}

int Lifetime() => random.Next(80, 260);

double Between(double low, double high) => low + ((high - low) * random.NextDouble());

double Noise(double deviation) =>
    deviation * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
