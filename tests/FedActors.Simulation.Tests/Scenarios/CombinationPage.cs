using System.Text.RegularExpressions;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Hocon;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Generates docs/reference/combinations.md from the rules.</summary>
internal static partial class CombinationPage
{
    public const string Example = "aggregation.encryption = secagg\ntraining.clip-norm = 10\nrun.late = carry\n"
        + "compression.values = int8";

    public static string Text => $"""
        # Which settings combine

        A command that reads a run file reports all its conflicts at once, each with its place and a fix. With this `run.conf`:

        ```hocon
        {Example}
        ```

        `fedactors run run.conf` exits with code 2:

        ```text
        fedactors: error: {Record.Exception(() => TabularSettings.Reader.ReadText(Example, "run.conf"))!.Message}
        ```

        A malformed or out-of-range value is reported first, and alone. A setting that has no effect gets a
        [warning](settings.md) instead, unless it protects, or `auto` excludes it. This page is generated from the rules
        in the code.

        | With | These are refused |
        |---|---|
        {string.Join('\n', Rules().GroupBy(rule => rule.Feature).Select(Row))}

        """;

    /// <summary>Returns all rules. The file has privacy settings, because those are checked as they are completed.</summary>
    public static List<SettingRule> Rules(string more = "")
    {
        var rules = new SettingRules();

        // Calibrating the noise would take seconds, and the list of rules does not depend on it.
        const string Privacy = "privacy { mechanism = central, noise-multiplier = 5 }";
        var root = new ConfigSection(HoconDocument.ParseText($"{Privacy}\n{more}", "a"));
        FederationOptions options = TabularSettings.Reader.Read(root, rules);
        new StudyRules(rules, root, options).Add(StudyForm.Analyses, plan: null);
        ScenarioRules.Add(rules, ScenarioSettings.Defaults, options);
        SteeringRules.Add(rules, options.Run, Steering.None);
        return SteeringRules.AddEffects(rules, options.Run, Steering.None, hasRounds: false, []).Rows;
    }

    private static string Row(IGrouping<string, SettingRule> rules) => Setting().Replace(
        $"| {rules.Key} | {string.Join("<br>", rules.Select(rule => rule.Refused).Distinct().Order(StringComparer.Ordinal))} |",
        "`$0`");

    [GeneratedRegex(@"[a-z-]+(\.[a-z-]+)+( = [a-z0-9-]+)?|(?<=<br>)[a-z-]+(?=<br>)")]
    private static partial Regex Setting();
}
