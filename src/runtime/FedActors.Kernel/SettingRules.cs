namespace FedActors.Core;

/// <summary>
/// The table of the settings that do not combine, filled in for one run. Each layer adds the rules for the settings that it
/// declares. Add a rule unconditionally, even if its feature is off: docs/reference/combinations.md is generated from the rows.
/// </summary>
internal sealed class SettingRules
{
    /// <summary>The features that have rules in several layers.</summary>
    public const string AnyRun = "Any run", Asynchronous = "Asynchronous modes (run.mode)", Mixing = "run.mode = fedasync",
        ClientLevel = "Client-level privacy (privacy.mechanism)", Masks = "Secure aggregation (aggregation.encryption)",
        RobustRule = "A robust rule (aggregation.rule)";

    private (string Name, bool IsOn) _feature = (AnyRun, true);

    public List<SettingRule> Rows { get; } = [];

    public IEnumerable<SettingRule> Conflicts => Rows.Where(rule => rule.IsBroken);

    /// <summary>Begins the rules of a feature, which apply only if the run uses it.</summary>
    public SettingRules With(string feature, bool isOn = true)
    {
        _feature = (feature, isOn);
        return this;
    }

    /// <param name="refused">The manual's words for it. The first is the setting that the user is most likely to change.</param>
    /// <param name="problem">What was found, why it is refused, and the fix.</param>
    public SettingRules Refuse(string refused, bool isFound, string problem)
    {
        Rows.Add(new(_feature.Name, refused, _feature.IsOn && isFound, problem));
        return this;
    }

    /// <summary>Returns all conflicts as text, or null if there is none.</summary>
    public string? Report(char separator) =>
        Conflicts.Any() ? string.Join(separator, Conflicts.Select(rule => $"{rule.Setting}: {rule.Problem}")) : null;
}

internal sealed record SettingRule(string Feature, string Refused, bool IsBroken, string Problem)
{
    public string Setting => Refused.Split(' ')[0];
}
