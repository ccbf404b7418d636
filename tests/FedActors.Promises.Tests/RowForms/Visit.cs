using Microsoft.ML.Data;

namespace FedActors.Promises.Tests.RowForms;

/// <summary>A generated row with each kind of value, and with gaps.</summary>
internal sealed record Visit(
    [property: VectorType(3)] float[] Bands, int Age, double Dose, string Ward, bool Smoker, DateTimeOffset Arrived,
    TimeSpan Stay, double Cost)
{
    public static Visit[] Draw(int seed, int count)
    {
        var random = new Random(seed);
        var start = new DateTimeOffset(2025, 1, 1, 0, 0, 0, TimeSpan.FromHours(8 * ((seed % 3) - 1)));
        return
        [
            .. from _ in Enumerable.Range(0, count)
               let bands = new[] { random.NextSingle(), random.NextSingle(), random.NextSingle() }
               let ward = random.Next(3)
               let arrived = start.AddMinutes(random.Next(60 * 24 * 12))
               let stay = TimeSpan.FromSeconds(random.Next(-100_000, 300_000))
               select new Visit(
                   bands, random.Next(20, 90), random.Next(8) == 0 ? double.NaN : random.NextDouble(), $"ward {"abc"[ward]}",
                   random.Next(2) == 0, arrived, stay,
                   (4 * bands[2]) + ward + stay.TotalDays + (arrived.Hour < 12 ? 10 : 0) + random.NextDouble()),
        ];
    }
}
