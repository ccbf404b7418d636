using System.Text.RegularExpressions;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Checks <c>hocon/simulation.conf</c> against the reader whose settings it documents.</summary>
public sealed class SimulationReferenceTests
{
    private static readonly string Text = ScenarioSettings.Reference.Text;

    [Fact]
    public void Reference_gives_the_built_in_defaults()
    {
        ClusterOptions written = Read(Text), builtIn = Read("");

        Assert.Empty(written.Faults);
        Assert.Empty(written.Fleet.Sites);
        Assert.Empty(written.Devices.Trace);
        Assert.Null(written.Membership);

        // Records compare lists by reference, so the lists were compared separately above.
        Assert.Equal(
            builtIn with { Fleet = new(), Faults = [], Script = [], ScriptedRuns = [], Devices = builtIn.Devices with { Trace = [] } },
            written with { Fleet = new(), Faults = [], Script = [], ScriptedRuns = [], Devices = written.Devices with { Trace = [] } });
    }

    [Fact]
    public void Other_commands_pass_over_all_sections_of_the_simulator() =>
        Assert.Equal(FederationReader.SimulatorSections.Order(), ScenarioSettings.Reference.Entries.Select(entry => entry.Name).Order());

    [Fact]
    public void Membership_that_is_not_said_is_that_of_all_centres()
    {
        Assert.Equal(Read("").Run.MembersMin, Read(Text).Run.MembersMin);
        Assert.Null(Read($"{Text}\ndata.centres = 300").Membership);
    }

    [Fact]
    public void Every_kind_of_fault_has_a_line_and_no_other()
    {
        string[] kinds = [.. Enum.GetValues<FaultKind>().Select(SettingType.Kebab)];
        int start = Text.IndexOf("# Kinds that affect sites", StringComparison.Ordinal);
        string written = Text[start..Text.IndexOf("# Each entry has", start, StringComparison.Ordinal)];

        Assert.Equal(kinds, Regex.Matches(written, "(?m)^  #   ([a-z-]+) +").Select(match => match.Groups[1].Value));
        Assert.All(kinds, kind => Assert.Single(Read($"faults.script = [{{ kind = {kind}{(kind.StartsWith("centre-", StringComparison.Ordinal) ? ", centre = 2" : "")} }}]").Faults));
    }

    private static ClusterOptions Read(string text)
    {
        var root = new ConfigSection(HoconDocument.ParseText(text, "simulation.conf"));
        ClusterOptions cluster = ScenarioReader.Read(root, TabularSettings.Reader.Read(root), ".");
        root.RejectUnknown();
        return cluster;
    }
}
