using FedActors.Core.Edges;

namespace FedActors.Promises.Tests.Running;

/// <summary>What a simulated run gets.</summary>
/// <param name="Rounds">Null to leave them to the run.</param>
internal sealed record TrialPlan(Problem Problem, int? Rounds = null, params Fault[] Faults)
{
    /// <summary>Further settings of the run.</summary>
    public (string Name, object Value)[] Settings { get; init; } = [];

    /// <summary>Whether the sites of a folder grant <c>new-categories</c>, as those of a C# program always do.</summary>
    public bool PermitsNewCategories { get; init; }

    /// <summary>Returns the site with its faults, and with noise that is the same in every run.</summary>
    public Site Script(Site site) => Faults.Aggregate(
        site with { Noise = new SeededNoise($"{Problem.Name} {site.Name}") }, (changed, fault) => fault.Apply(changed));

    public IEnumerable<int> ListLeaderDeaths() =>
        Faults.Where(fault => fault.Kind == FaultKind.KilledLeader).Select(fault => fault.Round);

    public override string ToString()
    {
        string[] stated = Rounds is null ? [] : [$"{Rounds} rounds"];
        string[] permitted = PermitsNewCategories ? ["with new categories"] : [];
        IEnumerable<string> settings = Settings.Select(setting => $"{setting.Name} = {setting.Value}");
        return string.Join(", ", [Problem.Name, .. stated, .. permitted, .. settings, .. Faults.Select(fault => $"{fault}")]);
    }

    private sealed class SeededNoise(string purpose) : ISecretRandomness
    {
        private readonly Random _random = Draws.Start(1, purpose);

        public void Fill(Span<byte> destination) => _random.NextBytes(destination);
    }
}
