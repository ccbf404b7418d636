using System.Globalization;
using Shared.Deep;

namespace FedActors.Bench.Deep;

/// <summary>The networks, situations and random seeds that FEDACTORS_DEEP_CELLS names. An unnamed kind is run in full.</summary>
internal sealed class DeepSelection
{
    private const string Variable = "FEDACTORS_DEEP_CELLS", Faults = "faults", Defaults = "defaults", NoPeers = "no-peers";

    private static readonly string[] Situations = [.. Enum.GetValues<Situation>().Select(Name), Faults];

    private static readonly string[] SingleFaults =
        [UnequalNodesBench.Slow, UnequalNodesBench.Dropouts, UnequalNodesBench.Departure, UnequalNodesBench.Memory];

    private static readonly string[] Consents = [UnequalNodesBench.Consent, UnequalNodesBench.NoConsent];

    private readonly string[] _words = (Environment.GetEnvironmentVariable(Variable) ?? "")
        .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private readonly string[] _networks;

    public DeepSelection(string[] networks, bool isQuick)
    {
        string[] known = [.. networks, .. Situations, .. SingleFaults, .. Consents, Defaults, NoPeers];
        string[] others = [.. _words.Except(known)];
        if (others.FirstOrDefault(word => !word.All(char.IsAsciiDigit)) is { } unknown)
        {
            throw new InvalidOperationException($"{Variable} has {unknown}; expected seeds or {string.Join(", ", known)}.");
        }

        int[] usual = isQuick ? [1] : [1, 2, 3];
        Seeds = others is [] ? usual : [.. others.Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
        _networks = networks;
    }

    public int[] Seeds { get; }

    /// <summary>Whether jobs state neither rounds nor a learning rate.</summary>
    public bool UsesDefaults => _words.Contains(Defaults);

    public bool HasPeers => !_words.Contains(NoPeers);

    public bool HasFaults => HasFault(Faults);

    public static string Name(Situation situation) => situation.ToString().ToLowerInvariant();

    public bool Has(string network) => Selects(network, _networks);

    public bool Has(Situation situation) => Selects(Name(situation), Situations);

    public bool HasFault(string fault) => Selects(fault, [.. Situations, .. SingleFaults]);

    public bool HasConsent(string word) => Selects(word, Consents);

    private bool Selects(string word, string[] kind) => _words.Contains(word) || !_words.Intersect(kind).Any();
}
