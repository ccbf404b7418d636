using FedActors.Core.Randomness;

namespace FedActors.Bench.Simulation;

/// <summary>Six fleets of ten sites. Each site draws four fifths of its rows from three of ten classes.</summary>
internal static class PacingFleets
{
    public const string SlowTail = "a tenfold slow tail";

    private const int Sites = 10, Classes = 10, Features = 20, Rows = 400;

    public static IReadOnlyList<(string Name, string Settings, bool HasLargeSite)> All { get; } =
    [
        ("equal machines", "", false),
        (SlowTail, Fleet(("speed = 20", [2, 5, 8])), false),
        ("a slow site with most rows", Fleet(("speed = 100", [0])), true),
        ("slow uploads", Fleet(("upload = 500", [2, 5, 8])), false),
        ("30 % dropouts", "faults.vanish { probability = 0.3, returns-after = 3s }", false),
        ("changing speeds", Fleet(("slowdowns = [\"0s..30s x10\"]", [2, 5, 8]), ("slowdowns = [\"30s.. x10\"]", [0, 3, 6])),
            false),
    ];

    /// <summary>Writes a fleet's scenario and data, and returns the scenario's path.</summary>
    /// <param name="hasLargeSite">Whether site 0 has most rows, and is the only site with class 0.</param>
    public static string Write(string directory, string settings, bool hasLargeSite, double learningRate)
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);

        // Two clusters for each class make the problem non-linear.
        double[][] centres = [.. Enumerable.Range(0, 2 * Classes)
            .Select(_ => Enumerable.Range(0, Features).Select(_ => 0.9 * random.NextGaussian()).ToArray())];
        string Row(int site)
        {
            int label = random.NextBool(0.8) ? (site + random.NextInt(3)) % Classes : random.NextInt(Classes);
            return hasLargeSite && site > 0 && label == 0 ? Row(site)
                : $"s{site},c{label},{string.Join(',', centres[(2 * label) + random.NextInt(2)].Select(mean => $"{mean + random.NextGaussian():0.00}"))}";
        }

        File.WriteAllLines(Path.Combine(directory, "rows.csv"), Enumerable.Range(0, Sites)
            .SelectMany(site => Enumerable.Repeat(site, hasLargeSite && site == 0 ? 12 * Rows : Rows)).Select(Row)
            .Prepend($"site,class,{string.Join(',', Enumerable.Range(0, Features).Select(feature => $"x{feature}"))}"));
        string path = Path.Combine(directory, "fleet.conf");
        File.WriteAllText(path, $$"""
            run { rounds = 100000, cohort = {{Sites}}, members-min = 1, attempts-max = 1000, time-budget = {{(hasLargeSite ? 600 : 200)}}s }
            model { kind = mlp, hidden = [32] }
            training { automatic = false, epochs = 1, batch-size = 10, learning-rate = {{learningRate}} }
            data { source = csv, centres = {{Sites}}, csv { file = rows.csv, label = class, key = site } }
            partition.kind = natural
            devices { compute.median = 200, overhead = 300ms }
            threads = 1
            {{settings}}
            """);
        return path;
    }

    private static string Fleet(params (string Machine, int[] Sites)[] groups) =>
        $"fleet.sites = [{string.Join(", ", groups.SelectMany(group => group.Sites, (group, site) => $"{{ name = s{site}, {group.Machine} }}"))}]";
}
