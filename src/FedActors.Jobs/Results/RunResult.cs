using System.Globalization;
using FedActors.Analyses.SiteModels;
using FedActors.Federation.Tabular;

namespace FedActors;

/// <summary>What a run has produced.</summary>
public sealed class RunResult
{
    private readonly FederatedModel? _model;
    private readonly string _whyNoModel;

    /// <summary>Creates the result of a finished run for a fake <see cref="IFederation"/>.</summary>
    public RunResult(string name, FederatedModel? model = null)
        : this(name, RunEnding.Finished, rounds: [], model, $"The result of {name} was created without a model.")
    {
    }

    internal RunResult(string name, RunEnding ending, IReadOnlyList<Round> rounds, FederatedModel? model, string whyNoModel) =>
        (Name, Ending, Rounds, _model, _whyNoModel) = (name, ending, rounds, model, whyNoModel);

    /// <summary>The run's name.</summary>
    public string Name { get; }

    /// <summary>Whether the run has reached its end.</summary>
    public RunEnding Ending { get; init; }

    /// <summary>All committed rounds, in order.</summary>
    public IReadOnlyList<Round> Rounds { get; init; }

    /// <summary>Whether the run has exactly one model. A description of columns has none.</summary>
    public bool HasModel => _model is not null;

    /// <summary>The trained or fitted model.</summary>
    /// <exception cref="InvalidOperationException">The run has no model, or several.</exception>
    public FederatedModel Model => _model ?? throw new InvalidOperationException(_whyNoModel);

    /// <summary>
    /// The round after which the model was taken. Automatic training keeps the model with the best validation loss, which
    /// need not be the last. Null if the run has no network.
    /// </summary>
    public int? ModelRound => _model?.Saved.Card.Round;

    /// <summary>
    /// The model's scores on the test rows of all sites, by name: <c>accuracy</c>, <c>auc</c>, <c>average-precision</c>,
    /// <c>log-loss</c> or <c>rmse</c>, and what your own code reports, such as <c>loss</c>.
    /// </summary>
    /// <remarks>
    /// Sites withhold figures that rest on few rows, so any score can be missing or omit sites. The finding
    /// <c>scores-incomplete</c> then says why, and so does the <see cref="KeyNotFoundException"/> of a missing score.
    /// </remarks>
    public IReadOnlyDictionary<string, Score> Scores { get; init; } = new Dictionary<string, Score>();

    /// <summary>The warnings about the model and the data. Read them before you use the model.</summary>
    public IReadOnlyList<RunFinding> Findings { get; init; } = [];

    /// <summary>How each site took part; empty if that is secret, and for an analysis in a local federation.</summary>
    public IReadOnlyList<SiteParticipation> Sites { get; init; } = [];

    /// <summary>The estimates and tables of each analysis; empty if the run trained a network.</summary>
    public IReadOnlyList<AnalysisResult> Analyses { get; init; } = [];

    internal LocalSiteModels? SiteModels { get; init; }

    internal Func<CancellationToken, IReadOnlyList<(string Name, string Text)>?> ListReportFiles { get; init; } = _ => null;

    /// <summary>
    /// Writes the report that <c>--report</c> writes, and replaces an earlier one. A cluster's federation must still be open.
    /// </summary>
    /// <returns>The full path of its page.</returns>
    /// <exception cref="InvalidOperationException">The run has no report, such as a study that was stopped early.</exception>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public string SaveReport(string directory, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        return ListReportFiles(cancellationToken) is { Count: > 0 } files
            ? ReportWriter.Write(directory, files)
            : throw new InvalidOperationException($"Run {Name} has no report.");
    }

    /// <summary>
    /// Returns the model that a site should use. A network gets the site's own statistics of batch normalisation if it needs
    /// them, and a strategy such as <c>fedbn</c> gives its personalised model. A built-in model of a table is combined with what
    /// the site's own rows add; the first call for a site then trains on the calling thread.
    /// </summary>
    /// <exception cref="InvalidOperationException">The run was on a cluster, or has not trained exactly one model.</exception>
    /// <exception cref="ArgumentException">The run has no such site.</exception>
    public SiteModelResult GetSiteModel(string site, CancellationToken cancellationToken = default)
    {
        LocalSiteModels models = SiteModels ?? throw new InvalidOperationException($"Run {Name} has no site models. They need "
            + "a local or simulated run of one model. On a cluster, each node keeps its own; see `fedactors site results`.");
        int number = Array.FindIndex(models.Names, name => name.Equals(site, StringComparison.OrdinalIgnoreCase));
        if (number < 0)
        {
            throw new ArgumentException($"Run {Name} has no site {site}. It has {Quote.List(models.Names)}.", nameof(site));
        }

        SiteModel built = models.Build(number, cancellationToken);
        FederatedModel? Load(byte[]? file) => file is null ? null : FederatedModel.FromBytes(file, $"the model of {site}");
        FederatedModel? personalised = Load(built.Personalised);
        bool isPersonalised = built.Result.Assessment!.Recommended == SiteModelKind.Personalised;
        IReadOnlyDictionary<string, double>? scores = isPersonalised ? built.Result.Statistics : null;
        return new SiteModelResult(isPersonalised ? personalised! : Load(built.Combined) ?? Model, built.Result)
        {
            Personalised = personalised,
            Scores = scores?.ToDictionary(each => each.Key, each => new Score(each.Value)) ?? [],
            Own = Load(built.Own), Recommended = Load(built.Recommended)!, Reason = built.Result.Assessment.Reason,
        };
    }

    /// <summary>Returns the round with this number, from 1.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The run has not committed that round.</exception>
    public Round Round(int number) => Rounds.FirstOrDefault(round => round.Number == number)
        ?? throw new ArgumentOutOfRangeException(nameof(number), number, $"The run has committed {Rounds.Count} rounds.");
}

/// <summary>How a run with a result has ended.</summary>
public enum RunEnding
{
    /// <summary>It has done its rounds, or has stopped improving.</summary>
    Finished,

    /// <summary>Someone has stopped it.</summary>
    Stopped,

    /// <summary>It was cut short, for example because too few sites remained. Its model has had less training.</summary>
    Partial,
}

/// <summary>A score on rows that training never saw.</summary>
/// <param name="Value">The score.</param>
/// <param name="Lower">The lower end of its 95 % confidence interval, if it has one.</param>
/// <param name="Upper">The upper end of that interval.</param>
/// <param name="Constant">The score of the best constant prediction, if it is known.</param>
public sealed record Score(double Value, double? Lower = null, double? Upper = null, double? Constant = null)
{
    /// <summary>Returns the score, and its interval if it has one.</summary>
    public override string ToString() => Lower is null
        ? string.Create(CultureInfo.InvariantCulture, $"{Value:G4}")
        : string.Create(CultureInfo.InvariantCulture, $"{Value:G4} ({Lower:G4} to {Upper:G4})");
}

/// <summary>A warning about a run.</summary>
/// <param name="Kind">A name for the kind of warning, such as <c>site-left-out</c>, for a test to assert on.</param>
/// <param name="Message">What was found, and what to do.</param>
public sealed record RunFinding(string Kind, string Message);

/// <summary>One site's part in training.</summary>
/// <param name="Name">The site's name.</param>
/// <param name="RoundsCounted">The number of its updates that are in the model.</param>
/// <param name="RoundsMissed">The number of rounds that could have had its update, but did not.</param>
/// <param name="TaskShare">The mean share of a task that it completed, which is below 1 if its tasks were shortened.</param>
public sealed record SiteParticipation(string Name, int RoundsCounted, int RoundsMissed, double? TaskShare)
{
    /// <summary>Whether the model has learnt from the site, which may have left before the fit began or began again.</summary>
    public bool HasTrained { get; init; }

    /// <summary>Whether the site took part in the final scores; null if the run does not record that.</summary>
    public bool? HasScored { get; init; }

    /// <summary>What the site has given to training in rounds, and why; empty for an analysis.</summary>
    public IReadOnlyList<SiteContribution> Gave { get; init; } = [];

    /// <summary>What has happened to the site, oldest first.</summary>
    public IReadOnlyList<SiteIncident> Incidents { get; init; } = [];

    /// <summary>Returns one line for a log.</summary>
    public override string ToString() => string.Join(
        "; ", [$"{Name}: counted in {RoundsCounted}, missed {RoundsMissed}", .. Gave.Select(each => each.Description)]);
}

/// <summary>One way in which a site has contributed to training.</summary>
/// <param name="Kind">One of whole-tasks, smaller-batches, shortened-tasks, later-layers, class-sums and nothing.</param>
/// <param name="Cause">Why it has not given more, such as <c>memory</c> or <c>computing</c>; null for whole tasks.</param>
/// <param name="Description">Both in the words of every screen.</param>
public sealed record SiteContribution(string Kind, string? Cause, string Description);

/// <summary>Consecutive rounds in which one thing happened to a site.</summary>
/// <param name="Kind">One of straggler, silent, dropout, failed, declined, refused and joined, as on every screen.</param>
/// <param name="Cause">The evidence, such as <c>crash</c> or <c>slow</c>.</param>
/// <param name="FirstRound">The first round that it affected.</param>
/// <param name="LastRound">The last round that it affected.</param>
public sealed record SiteIncident(string Kind, string Cause, int FirstRound, int LastRound);
