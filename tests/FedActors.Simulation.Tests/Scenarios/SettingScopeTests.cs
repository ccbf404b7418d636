using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Tabular;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>
/// Compares each setting's declared scope with its actual effect, so that no setting is silently ignored and no warning is
/// false.
/// </summary>
public sealed class SettingScopeTests : IDisposable
{
    private static readonly (string Path, SettingEntry Entry)[] OfRun = [.. TabularSettings.Reader.RunReference.Settings], OfWorld = [.. ScenarioSettings.Reference.Settings];

    // These small runs cannot show the effect of these settings, so the test checks only that their values are retained.
    private static readonly string[] NotInOutcome =
    [
        // These settings do not affect the model.
        "description", "threads", "export.", "training.evaluate-first", "strategy.ditto.", "privacy.population", "privacy.delta", "privacy.accountant",
        "training.example-privacy.delta", "data.synthetic.alpha", "validation.", "project",

        // These settings apply to faults, delays and limits that do not occur here.
        "run.uploads-min", "run.members-min", "run.attempts-max", "run.retry-delay", "run.silence-max", "run.suspicion.", "run.recon", "run.staleness-max",
        "run.examples-max", "run.adaptive-deadline.", "run.task-sizing.", "run.fedbuff.hinge.", "run.fedasync.hinge.", "clients.retr", "selection.oort.",
        "aggregation.krum.", "aggregation.dropout-rate", "aggregation.corruption-rate", "cluster.seeds", "faults.journal.", "faults.aggregator-restart",

        // These need a site that stays away or brings a class. ShiftTests and GrowthTests show them.
        "run.wait-max", "data.open-classes",

        // This one needs a site that never comes. The common check absent-site shows it.
        "run.members-expected",

        // These need a table that raises a question. SiteCheckTests, MissingCodeTests and LateWordsTests show them.
        "data.csv.confirmed-", "data.sql.confirmed-",

        // This one needs rows that are a series. InitColumnsTests and JobTests show it.
        "data.asks-about-series",

        // This one needs grey images. InitImagesTests shows it.
        "model.made-for",

        // A node keeps these for the code that a run brings.
        "trainer.",

        // SilentLinkTests shows this one, which needs long transfers.
        "network.queue",

        // These settings need other files or a larger model, or affect only some hosts.
        "data.csv.numeric", "data.csv.dates", "data.csv.delimiter", "data.csv.decimal", "data.centres", "partition.kind", "partition.correlation",
        "data.csv.recurring", "data.csv.shared-values", "compression.block", "compression.automatic", "strategy.perfedavg.delta",
    ];

    private readonly SettingTrials _trials = new();
    private readonly Dictionary<(SettingPlace Place, string Context, bool IsObserved), string?> _baselines = [];

    public static TheoryData<string> Places { get; } = ["Run", "Simulate", "Seed", "Start", "Node", "Region"];

    public void Dispose() => _trials.Dispose();

    [Fact]
    public void Every_setting_has_a_scope_with_a_place() => Assert.Empty(
        OfRun.Concat(OfWorld).Concat(ReferenceConfiguration.Seed.Settings).Concat(TabularSettings.Reader.NodeReference.Settings)
            .Where(setting => setting.Entry.Scope is not { Cases.Count: > 0 }).Select(setting => setting.Path));

    [Theory]
    [MemberData(nameof(Places))]
    public void A_setting_changes_what_the_place_does_or_gets_a_message(string name)
    {
        SettingPlace place = Enum.Parse<SettingPlace>(name);
        string[] ignored = [.. SettingsOf(place).Select(setting => IgnoredIn(place, setting.Path, setting.Entry)).OfType<string>()];
        Assert.True(ignored.Length == 0, $"Accepted without effect or message:\n{string.Join('\n', ignored)}");
    }

    [Theory]
    [InlineData("Simulate")]
    [InlineData("Node")]
    public void Settings_that_get_a_warning_change_nothing(string name)
    {
        SettingPlace place = Enum.Parse<SettingPlace>(name);
        var wrong = new List<string>();
        foreach (string context in SettingTrials.Contexts.Where(SettingTrials.IsRun))
        {
            if (Outcome(place, context, "") is not { } expected)
            {
                continue;
            }

            // Try all settings at once, and individually only to identify a failure.
            string[] lines = [.. Warned(place, context)];
            if (Outcome(place, context, string.Join('\n', lines)) != expected)
            {
                wrong.AddRange(lines.Where(line => Outcome(place, context, line) is { } found && found != expected).Select(line => $"{line} in \"{context}\""));
            }
        }

        Assert.True(wrong.Count == 0, $"Warned of, but with an effect:\n{string.Join('\n', wrong)}");
    }

    private static (string Path, SettingEntry Entry)[] SettingsOf(SettingPlace place) =>
        place == SettingPlace.Run ? OfRun : [.. OfRun, .. OfWorld.Where(setting => !setting.Path.StartsWith("table.", StringComparison.Ordinal))];

    private string? Outcome(SettingPlace place, string context, string settings) =>
        _trials.Read(place, context, settings)?.Outcome is { } outcome ? SettingTrials.Unless(outcome) : null;

    /// <summary>
    /// Returns a line for each setting that causes a warning in the context. Except in the first context, only the sections
    /// that it sets are covered.
    /// </summary>
    private IEnumerable<string> Warned(SettingPlace place, string context)
    {
        SettingUse use = _trials.Use(place, context);
        return SettingsOf(place).Where(setting => context.Length == 0 || context.Contains(setting.Path.Split('.')[0], StringComparison.Ordinal))
            .Where(setting => setting.Entry.Scope is { IsStrict: false } scope && !scope.Holds(use) && !scope.Has(SettingPlace.Store))
            .Select(setting => SettingTrials.ValuesOf(setting.Path, setting.Entry).FirstOrDefault(line => _trials.Read(place, context, line)?.WarnsOf(setting.Path) == true))
            .OfType<string>();
    }

    /// <summary>Tries the setting in the first context that accepts it without a message.</summary>
    /// <returns>The setting and the context if no value has an effect; otherwise null.</returns>
    private string? IgnoredIn(SettingPlace place, string path, SettingEntry entry)
    {
        string[] lines = [.. SettingTrials.ValuesOf(path, entry)];
        Assert.True(lines.Length > 0, $"No value is known for {path}; add one to {nameof(SettingTrials)}.");

        // The first context is always tried. The scope only selects among the others.
        foreach (string context in SettingTrials.Contexts.Where(context => context.Length == 0 || entry.Scope!.Holds(_trials.Use(place, context))))
        {
            bool isObserved = SettingTrials.IsRun(context) && !NotInOutcome.Any(start => path.StartsWith(start, StringComparison.Ordinal));
            string? Observe(SettingTrials.Reading? reading) => reading is null ? null : SettingTrials.Unless(isObserved ? reading.Outcome ?? reading.Options : reading.Options);
            bool isAccepted = false;
            foreach (string line in lines)
            {
                SettingTrials.Reading? reading = _trials.Read(place, context, line);
                if (reading?.WarnsOf(path) == true)
                {
                    isAccepted = false;
                    break;
                }

                if (Observe(reading) is not { } after)
                {
                    continue;
                }

                if (!_baselines.TryGetValue((place, context, isObserved), out string? before))
                {
                    _baselines[(place, context, isObserved)] = before = Observe(_trials.Read(place, context, ""));
                }

                if (after != before)
                {
                    return null;
                }

                isAccepted = true;
            }

            if (isAccepted)
            {
                return $"{path} in \"{context}\"";
            }
        }

        return null;
    }
}
