namespace FedActors.Promises.Tests.Inputs;

/// <summary>Draws each site's sales. Its fresh rows are the futures of further shops with the same level and season.</summary>
internal sealed class Series(Shape shape, int seed)
{
    private const int FreshShops = 6;

    private static readonly DateOnly Start = new(2021, 1, 2);

    private readonly Random _random = Draws.Start(seed, "series");

    private int Length => shape == Shape.FourYears ? 48 : 154;

    /// <summary>The number of future rows that are scored. Only the near future of a random walk can be predicted.</summary>
    private int Steps => shape switch
    {
        Shape.RandomWalk => 2,
        Shape.WholeWalk => 28,
        Shape.FourYears => 6,
        _ => 7,
    };

    private Forecast Forecast => shape switch
    {
        Shape.RandomWalk or Shape.WholeWalk => new("28d", FindPhase: null),
        Shape.FourYears => new("6mo", day => day.Month - 1),
        _ => new("7d", day => (int)day.DayOfWeek),
    };

    public Problem Draw()
    {
        string[] columns = [nameof(Row.Shop), nameof(Row.Day)];
        SiteRows[] sites = [.. Problem.SiteNames.Select(DrawSite)];
        return new Problem($"{shape} series {seed}", Target.Number, columns, sites) { Forecast = Forecast };
    }

    private SiteRows DrawSite(string name, int site)
    {
        double level = 500 * (1 + _random.NextDouble());
        double[] season = Draws.Repeat(12, () => level * (0.6 + (0.8 * _random.NextDouble())));
        Row[][] shops = [.. Enumerable.Range(0, 1 + FreshShops).Select(shop => DrawShop($"shop-{site}{shop}", season).ToArray())];
        IEnumerable<Row> ListPast(Row[] shop) => shop[..Length].Where(row => IsOpen(row.Day));
        return new SiteRows(name, [.. ListPast(shops[0])], [.. shops[1..].SelectMany(shop => shop[Length..])])
        {
            History = [.. shops[1..].SelectMany(ListPast)],
        };
    }

    private IEnumerable<Row> DrawShop(string name, double[] season)
    {
        double sales = 2 * season[0];
        for (int step = 0; step < Length + Steps; step++)
        {
            DateOnly day = shape == Shape.FourYears ? Start.AddMonths(step) : Start.AddDays(step);
            double noise = _random.NextNormal();
            sales = Forecast.FindPhase is { } findPhase ? season[findPhase(day)] * (1 + (0.05 * noise)) : sales + (10 * noise);
            yield return new Row { Shop = name, Day = day, Amount = IsOpen(day) ? Math.Round(sales) : 0 };
        }
    }

    private bool IsOpen(DateOnly day) =>
        shape != Shape.ClosedDays || day.DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday);
}
