namespace FedActors.Promises.Tests;

/// <summary>Every kind of model meets every promise.</summary>
public sealed class CommonCheckTests
{
    /// <summary>The draws of a complete test run, including the sample in the default tests.</summary>
    internal static IEnumerable<(Cell Cell, int Seed)> UsualDraws =>
        Cell.Applicable.SelectMany(cell => cell.UsualSeeds, ValueTuple.Create);

    public static TheoryData<string, string, int> ListDraws()
    {
        IEnumerable<(Cell Cell, int Seed)> draws = Environment.GetEnvironmentVariable(Cell.Variable) is { Length: > 0 } chosen
            ? chosen.Split(' ').SelectMany(Cell.Select)
            : UsualDraws.Except(SampledCheckTests.Draws);
        return new(draws.Select(draw => (draw.Cell.Check.Name, draw.Cell.Kind.Name, draw.Seed)));
    }

    // Without discovery, the draws keep their order, so those that share a run follow each other.
    [Theory(DisableDiscoveryEnumeration = true)]
    [MemberData(nameof(ListDraws))]
    public void The_promise_holds(string check, string kind, int seed) => Cell.Find(check, kind).Verify(seed);
}

/// <summary>The sample for the default tests: each kind that needs only the SDK, and a check on each subject.</summary>
public sealed class SampledCheckTests
{
    internal static readonly (Cell Cell, int Seed)[] Draws =
    [
        .. Cell.Select("ordinary,predict/all/1").Where(draw => draw.Cell.Kind is not TorchKind),
        .. Cell.Select("score,leakage,dropout,events,extreme/linear/1"),
    ];

    public static TheoryData<string, string, int> ListDraws() =>
        new(Draws.Select(draw => (draw.Cell.Check.Name, draw.Cell.Kind.Name, draw.Seed)));

    [Theory]
    [MemberData(nameof(ListDraws))]
    public void The_promise_holds(string check, string kind, int seed) => Cell.Find(check, kind).Verify(seed);
}
