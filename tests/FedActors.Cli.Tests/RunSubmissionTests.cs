using System.Text.Json.Nodes;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Wire;
using FedActors.Runs.Jobs;
using FedActors.Runs.Messages;
using FedActors.Runs.Remote;

namespace FedActors.Cli.Tests;

public sealed class RunSubmissionTests
{
    private static readonly string[] NewInData = ["sql", "where", "split", "sent-defaults"];

    private string? _accepted;

    [Fact]
    public void An_earlier_seed_gets_the_run_without_the_settings_that_it_does_not_know()
    {
        RunSubmission.Send(Run("run.rounds = 7, data.csv.test-share = 0.1"), MessageSink.None, EarlierSeed);

        JsonNode settings = JsonNode.Parse(_accepted!)!;
        Assert.Equal(7, (int)settings["run"]!["rounds"]!);
        Assert.Equal("declared", (string?)settings["data"]!["source"]);
    }

    [Fact]
    public void A_setting_that_the_run_uses_is_not_dropped_for_an_earlier_seed()
    {
        var error = Assert.Throws<MalformedInputException>(
            () => RunSubmission.Send(Run("data.where = \"age > 18\""), MessageSink.None, EarlierSeed));

        Assert.Contains("data.where: the seed node runs an earlier release", error.Message, StringComparison.Ordinal);
        Assert.Null(_accepted);
    }

    [Fact]
    public void An_earlier_seed_gets_the_run_without_shifts()
    {
        var unknown = new Problem(400, Reasons.BadSettings, "run.shift-min: found an unknown setting", Retryable: false);
        RunSubmission.Send(Run("run { cohort = all, shift-min = 2 }"), MessageSink.None, text =>
            text.Contains("shift-min", StringComparison.Ordinal) ? throw new ProblemException(unknown) : EarlierSeed(text));

        Assert.Equal("all", (string?)JsonNode.Parse(_accepted!)!["run"]!["cohort"]);
    }

    [Fact]
    public void An_earlier_seed_gets_the_run_signed_again_without_its_code()
    {
        FederationOptions plain = Run("model { kind = python, script = train.py }, signed-request = again");
        RunSubmission.Send(plain with { Model = plain.Model.WithCode(null), SignedRequest = "first" },
        MessageSink.None, settings =>
            !settings.Contains("named-code", StringComparison.Ordinal) ? EarlierSeed(settings) : throw new ProblemException(
                new Problem(400, Reasons.BadSettings, "model.named-code: found an unknown setting", Retryable: false)), () => plain);

        Assert.Equal("again", (string?)JsonNode.Parse(_accepted!)!["signed-request"]);
    }

    [Theory]
    [InlineData("seed=1", 24.0)]
    [InlineData("run.wait-max=2h", 2.0)]
    [InlineData("run.wait-max=null", null)]
    public void A_started_run_has_a_bound_on_waiting_unless_it_states_otherwise(string setting, double? hours)
    {
        string[] stated = ["data.source=declared", "data.label=y", setting];
        FederationOptions ofOptions = TabularSettings.Reader.ReadAlone(RemoteRun.Parse(new RemoteRun(TabularSettings.Reader, stated).Complete("first", 3)));

        Assert.Equal(hours, ofOptions.Run.WaitMax?.TotalHours);
        Assert.Equal(hours, RunComposer.ReadFile(TabularSettings.Reader, RemoteRun.Parse(stated), MessageSink.None).Run.WaitMax?.TotalHours);
    }

    [Fact]
    public void An_earlier_seed_gets_the_run_without_the_automatic_bound()
    {
        var refusal = new Problem(400, Reasons.BadSettings, "run.wait-max: found the text \"auto\"", Retryable: false);
        RunSubmission.Send(Run("run.wait-max = auto"), MessageSink.None, settings =>
            settings.Contains("wait-max", StringComparison.Ordinal)
            ? throw new ProblemException(refusal) : EarlierSeed(settings));

        Assert.NotNull(_accepted);
    }

    [Theory]
    [InlineData("trees", false)]
    [InlineData("mlp", true)]
    public void An_earlier_seed_waits_for_all_the_sites_that_a_run_expects(string kind, bool selectsAll)
    {
        var refusal = new Problem(400, Reasons.BadSettings, "run.members-expected: found an unknown setting", Retryable: false);
        string[] settings = new RemoteRun(TabularSettings.Reader, [$"model.kind={kind}", "data.label=y"]).Complete("first", known: 4);
        FederationOptions? sent = null;

        RunSubmission.Send(TabularSettings.Reader.ReadAlone(RemoteRun.Parse(settings)), MessageSink.None, text =>
        {
            sent = TabularSettings.Reader.ReadText(text, "run.conf");
            return sent.Run.MembersExpected is null ? null! : throw new ProblemException(refusal);
        });

        Assert.Equal((4, selectsAll), (sent!.Run.MembersMin, sent.Run.SelectsAll));
    }

    private static FederationOptions Run(string text) => TabularSettings.Reader.ReadText($"data.source = declared, {text}", "run.conf");

    /// <summary>Simulates an older seed node, which rejects newer settings with the configuration reader's message.</summary>
    private RunRow EarlierSeed(string settings)
    {
        ConfigSection data = new ConfigSection(HoconDocument.ParseText(settings, "the run's configuration")).Section("data");
        foreach (string name in JsonNode.Parse(settings)!["data"]!.AsObject().Select(field => field.Key).Except(NewInData))
        {
            data.Json(name);
        }

        try
        {
            data.RejectUnknown();
        }
        catch (HoconException error)
        {
            throw new ProblemException(new Problem(400, Reasons.BadSettings, $"{error.Origin}: {error.Path}: {error.Problem}", Retryable: false));
        }

        _accepted = settings;
        return null!;
    }
}
