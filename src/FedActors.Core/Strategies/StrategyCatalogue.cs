namespace FedActors.Core.Strategies;

/// <summary>The strategies, and the user's selections and rules, that a configuration or a task can name.</summary>
internal sealed record StrategyCatalogue
{
    private StrategyCatalogue(IReadOnlyList<(string, Func<IStrategySettings, Strategy>)> makers) => Makers = makers;

    /// <summary>
    /// The built-in strategies. FedSGD is not among them, because its sites send gradients instead of training.
    /// </summary>
    public static StrategyCatalogue BuiltIn { get; } = new(
    [
        ("fedavg", settings => new FedAvg(settings.ServerRate(1))),
        ("fedprox", settings => new FedProx(settings)),
        ("scaffold", settings => new Scaffold(settings)),
        ("fednova", settings => new FedNova(settings)),
        ("fedavgm", settings => new FedAvgM(settings)),
        ("fedadagrad", settings => new FedAdagrad(settings)),
        ("fedadam", settings => new FedAdam(settings)),
        ("fedyogi", settings => new FedYogi(settings)),
        ("qfedavg", settings => new QFedAvg(settings)),
        ("reptile", settings => new Reptile(settings)),
        ("perfedavg", settings => new PerFedAvg(settings)),
        ("ditto", settings => new Ditto(settings)),
        ("fedper", settings => new FedPer(settings)),
        ("fedbn", settings => new FedBn(settings)),
    ]);

    /// <summary>
    /// The catalogue of a process that only reads or submits a run. It has the built-in strategies, and lets a run name another,
    /// which the seed node checks.
    /// </summary>
    public static StrategyCatalogue Open { get; } = BuiltIn with { IsOpen = true };

    /// <summary>Whether a run may name what is not in the catalogue.</summary>
    public bool IsOpen { get; init; }

    public IReadOnlyList<Selection.OwnSelection> Selections { get; init; } = [];

    public IReadOnlyList<Aggregation.Robust.IRobustRule> Rules { get; init; } = [];

    /// <summary>The catalogue to which an assembly's strategies were added; null if none were.</summary>
    public StrategyCatalogue? BeforeAssembly { get; init; }

    /// <summary>All names, in the order in which they were added.</summary>
    public IReadOnlyList<string> Names => [.. Makers.Select(maker => maker.Name)];

    private IReadOnlyList<(string Name, Func<IStrategySettings, Strategy> Make)> Makers { get; init; }

    /// <summary>Returns a copy of this catalogue with the given strategy added.</summary>
    /// <param name="name">Lower-case letters, digits and hyphens.</param>
    /// <param name="make">Creates the strategy. It must read each setting once, always in the same order.</param>
    /// <exception cref="ArgumentException">The name is taken or malformed.</exception>
    public StrategyCatalogue With(string name, Func<IStrategySettings, Strategy> make)
    {
        if (name.Length is 0 or > 64 || !name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-'))
        {
            throw new ArgumentException("A strategy's name must have 1 to 64 lower-case letters, digits and hyphens; found "
                + $"\"{name}\".", nameof(name));
        }

        return Names.Contains(name)
            ? throw new ArgumentException($"A strategy named \"{name}\" already exists; choose another name.", nameof(name))
            : this with { Makers = [.. Makers, (name, make)] };
    }

    /// <summary>Creates the strategy with the given name.</summary>
    /// <exception cref="ArgumentException">The name is unknown, or a setting is out of range.</exception>
    public Strategy Create(string name, IStrategySettings settings, out StrategyTerms terms)
    {
        var noted = new NotedSettings(settings);
        Strategy strategy = Find(name)(noted);
        terms = new StrategyTerms(name, noted.Noted);
        return strategy;
    }

    /// <summary>Creates the strategy that a task names.</summary>
    /// <param name="serverRate">The server's learning rate eta_g; null for the strategy's default.</param>
    /// <exception cref="ArgumentException">This release does not support the strategy or its settings.</exception>
    public Strategy Create(StrategyTerms terms, double? serverRate = null)
    {
        var settings = new TermsSettings(terms, serverRate);
        Strategy strategy = terms.Name == EvaluationOnly.Terms.Name ? new EvaluationOnly() : Find(terms.Name)(settings);
        settings.End();
        return strategy;
    }

    private Func<IStrategySettings, Strategy> Find(string name) => Makers.FirstOrDefault(maker => maker.Name == name).Make
        ?? throw new ArgumentException($"Unknown strategy \"{name}\"; the available strategies are {string.Join(", ", Names)}. "
            + "Load a custom strategy with strategy.assembly.");
}
