using System.Globalization;

namespace FedActors.Hosting.Tests.Library;

public enum Ward
{
    Cardiology,
    Surgery,
    Oncology,
}

/// <summary>Generated rows with a gap, a category, a flag and a date.</summary>
public sealed record Patient(
    int Age, double? BloodPressure, Ward Ward, bool Smoker, DateOnly Admitted, double Cost, string Outcome)
{
    public static readonly string[] Hospitals = ["north", "south", "east"];

    public static List<Patient> Draw(int seed, int count = 200)
    {
        var random = new Random(seed);
        return
        [
            .. from _ in Enumerable.Range(0, count)
               let age = random.Next(30, 90)
               let smokes = random.Next(3) == 0
               let pressure = random.Next(10) == 0 ? (double?)null : Math.Round(100 + (60 * random.NextDouble()), 1)
               let dies = age + (smokes ? 15 : 0) + random.Next(30) > 85
               select new Patient(
                   age, pressure, (Ward)random.Next(3), smokes, new DateOnly(2024, 1, 1).AddDays(random.Next(700)),
                   Math.Round((12.5 * age) + random.Next(200), 2), dies ? "died, in hospital" : "lived"),
        ];
    }

    public static Site[] DrawSites(int count = 200) => [.. Hospitals.Select((name, seed) => Site.From(name, Draw(seed, count)))];

    /// <summary>Writes the rows as another program would.</summary>
    public static string WriteCsv(string path, IEnumerable<Patient> rows, string pressure = "BloodPressure")
    {
        IEnumerable<string> lines = rows.Select(row => string.Create(CultureInfo.InvariantCulture,
            $"{row.Age},{row.BloodPressure},{row.Ward},{(row.Smoker ? "yes" : "no")},{row.Admitted:yyyy-MM-dd},{row.Cost},\"{row.Outcome}\""));
        File.WriteAllLines(path, [$"Age,{pressure},Ward,Smoker,Admitted,Cost,Outcome", .. lines]);
        return path;
    }
}
