namespace FedActors.Federation.Tests.Contests;

/// <summary>Tables whose true model is known. The label is always y.</summary>
internal static class MadeUpTables
{
    public static readonly DateTime Monday = new(2025, 3, 3);

    public static double Normal(this Random random) =>
        Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());

    public static int Poisson(this Random random, double mean)
    {
        int count = 0;
        for (double time = -Math.Log(1 - random.NextDouble()); time < mean; time -= Math.Log(1 - random.NextDouble()))
        {
            count++;
        }

        return count;
    }

    public static string Draw(int seed, int rows, string header, Func<Random, FormattableString> row)
    {
        var random = new Random(seed);
        return ContestTrial.Table(header, Enumerable.Range(0, rows).Select(_ => FormattableString.Invariant(row(random))));
    }

    public static string[] AtSites(Func<int, string> table) => [.. Enumerable.Range(1, 3).Select(table)];

    /// <summary>The class is yes in two opposite quadrants, with 5 % noise. No additive model can learn that.</summary>
    public static string Quadrants(int seed, int rows = 300) => Draw(seed, rows, "a,b,noise,y", random =>
    {
        (double a, double b) = (random.Normal(), random.Normal());
        return $"{a:0.000},{b:0.000},{random.Normal():0.000},{(a * b > 0 != random.NextDouble() < 0.05 ? "yes" : "no")}";
    });

    /// <summary>Five classes lie on a circle, so each overlaps with two neighbours. A table has only some of them.</summary>
    public static string Circle(int seed, int rows, params int[] classes) => Draw(seed, rows, "a,b,y", random =>
    {
        int level = classes[random.Next(classes.Length)];
        (double b, double a) = Math.SinCos(level * Math.Tau / 5);
        return $"{a + (0.36 * random.Normal()):0.0},{b + (0.36 * random.Normal()):0.0},c{level}";
    });

    /// <summary>Hourly counts whose level and rush hour differ by site.</summary>
    public static string[] CountHours(int site, int weeks)
    {
        var random = new Random(site);
        return
        [
            .. from hour in Enumerable.Range(0, weeks * 168)
               let time = Monday.AddHours(hour)
               let rush = Math.Exp(-Math.Pow(time.Hour - 5 - (3 * site), 2) / 8) * (hour % 168 < 120 ? 1 : 0.3)
               select FormattableString.Invariant($"{time:yyyy-MM-dd HH:mm},{random.Poisson(30 * site * site * (0.1 + rush))}"),
        ];
    }

    public static double[] ReadLabels(string table) =>
        [.. table.Split('\n').Skip(1)
            .Select(line => double.Parse(line.Split(',')[^1], System.Globalization.CultureInfo.InvariantCulture))];

    public static double Rmse(IEnumerable<double> first, IEnumerable<double> second) =>
        Math.Sqrt(first.Zip(second, (a, b) => (a - b) * (a - b)).Average());
}
