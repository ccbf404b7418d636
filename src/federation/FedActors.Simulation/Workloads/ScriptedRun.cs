using FedActors.Hocon;
using FedActors.Hocon.Values;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Simulation.Workloads;

/// <summary>An entry of <c>concurrent.runs</c>: a run that starts alongside the scenario's main run.</summary>
internal sealed record ScriptedRun
{
    /// <summary>
    /// The maximum number of runs in a scenario, including the main run. It equals a real seed node's default limit on the
    /// number of runs.
    /// </summary>
    public const int RunsMax = 16;

    private static readonly SettingType<string> RunName = Text with
    {
        Read = (section, name, _) => section.RequiredString(name) is var text && IsName(text) ? text : throw section.Error(
            name, $"found \"{text}\"; expected 1 to 64 letters, digits, '-' or '_', for example name = quick."),
    };

    public string Name { get; init; } = "";

    public TimeSpan At { get; init; }

    /// <summary>The settings that differ from those of the scenario's main run, as JSON.</summary>
    public string Changes { get; init; } = "{}";

    public static SettingSection<ScriptedRun> Settings { get; } = new SettingSection<ScriptedRun>()
        .Set("name", RunName, o => o.Name, "The run's name: letters, digits, '-' and '_'; required.", usual: "")
        .Set("at", Duration(TimeSpan.Zero, TimeSpan.FromDays(3650)), o => o.At, "The run's start time.")
        .Set("settings", ModelSettings.FreeSection, o => o.Changes,
            "The settings of reference.conf in which this run differs from the scenario's main run, except data.centres and "
            + "threads.");

    /// <summary>
    /// Returns the configuration of the entry's run, as if it were the only run in the scenario and there were no scripted
    /// faults.
    /// </summary>
    /// <exception cref="HoconException">The entry changes a setting that all runs must share.</exception>
    public static ConfigSection Configuration(ConfigSection root, ConfigSection entry)
    {
        var changes = entry.Value.Fields.GetValueOrDefault("settings").Value as HoconObject ?? HoconObject.Empty;
        if (FederationReader.SimulatorSections.Append("threads").FirstOrDefault(changes.Fields.ContainsKey) is { } shared)
        {
            throw entry.Error(
                $"settings.{shared}", "this setting cannot differ between runs; move it to the top level of the scenario.");
        }

        HoconObject alone =
            HoconDocument.ParseText($"name = \"{entry.RequiredString("name")}\", concurrent.runs = [], faults.script = []");
        return new ConfigSection(Overlay(Overlay(root.Value, changes), alone)) { IsLocal = root.IsLocal };
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= 64 && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    /// <summary>Merges two objects as HOCON does. Every value keeps its source location, for error messages.</summary>
    private static HoconObject Overlay(HoconObject under, HoconObject over)
    {
        var fields = new OrderedDictionary<string, HoconField>(under.Fields);
        foreach ((string name, HoconField field) in over.Fields)
        {
            fields[name] = (fields.GetValueOrDefault(name).Value, field.Value) is (HoconObject lower, HoconObject upper)
                ? field with { Value = Overlay(lower, upper) }
                : field;
        }

        return new HoconObject(fields, under.Origin);
    }
}
