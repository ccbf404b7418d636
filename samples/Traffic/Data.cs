#:property RestorePackagesWithLockFile=false
// Writes counts.csv: hourly vehicle counts at 40 junctions over five weeks, with the features known an hour earlier.
var random = new Random(1);
string[] weather = ["dry", "rain", "snow"];
using var file = new StreamWriter("counts.csv");
file.WriteLine("junction,hour,weekday,weather,last_hour,yesterday,vehicles");
for (int junction = 0; junction < 40; junction++)
{
    double size = 150 * Math.Exp(1.2 * random.NextDouble());
    var counts = new List<double>();
    for (int hour = 0; hour < 35 * 24; hour++)
    {
        (int clock, int day) = (hour % 24, hour / 24 % 7);
        int sky = new Random(hour / 24).Next(5) switch { 0 => 1, 1 => random.NextDouble() < 0.3 ? 2 : 1, _ => 0 };
        double rush = day < 5 ? Peak(clock, 8) + Peak(clock, 17) : 0.7 * Peak(clock, 14);
        counts.Add(Math.Round(size * (0.1 + rush) * (1 - (0.15 * sky)) * (0.85 + (0.3 * random.NextDouble()))));
        if (hour >= 24)
        {
            file.WriteLine($"j{junction},h{clock},{(DayOfWeek)((day + 1) % 7)},{weather[sky]},{counts[hour - 1]},{counts[hour - 24]},{counts[hour]}");
        }
    }
}

double Peak(int clock, int at) => Math.Exp(-(clock - at) * (clock - at) / 8.0);
