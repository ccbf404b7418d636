using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests.Reports;

public sealed class ChangedSettingsTests
{
    private const string Run = "name = trial, seed = 7, data { source = blobs, centres = 3 }, run { rounds = 5, cohort = 3 }";

    [Theory]
    [InlineData("training.learning-rate = 0.5", "training.learning-rate = 0.1 (here 0.5)")]
    [InlineData("training.optimizer = adam, run.rounds = 9, threads = 3", "training.optimizer = \"sgd\" (here \"adam\")")]
    [InlineData("model { kind = mlp, hidden = [7] }", "model.kind = \"softmax\" (here \"mlp\"), model.hidden = [200,200] (here [7])")]
    [InlineData("aggregation.rule = median", "run.uploads-min = 1 (here 3), aggregation.rule = \"mean\" (here \"median\")")]
    [InlineData("run { mode = fedbuff, fedbuff.buffer = 2 }", "run.mode = \"rounds\" (here \"fedbuff\")")]
    public void Settings_that_make_another_run_are_named_with_both_values(string change, string expected) =>
        Assert.StartsWith(expected, Between(Texts.Options(Run), $"{Run}, {change}"), StringComparison.Ordinal);

    [Fact]
    public void Many_changes_are_counted()
    {
        string changed = Between(
            Texts.Options(Run),
            $"{Run}, training {{ epochs = 9, batch-size = 9, learning-rate = 0.9, momentum = 0.9, weight-decay = 0.9, steps-max = 9, clip-norm = 9, evaluate-first = true, adam.beta1 = 0.5, adam.beta2 = 0.5 }}");
        Assert.EndsWith(" and 2 more", changed, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_that_this_release_cannot_read_are_said_to_be()
    {
        RegisteredRun run = Registered(Texts.Options(Run)) with { Settings = """{"name":"trial","no-such-setting":1}""" };
        Assert.Contains("another release", ChangedSettings.Between(run, Texts.Options(Run)), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Configuration.RunIdentityTests.Texts), MemberType = typeof(Configuration.RunIdentityTests))]
    public void The_text_of_the_changed_settings_reads_back_to_the_same_run(string text, string digest)
    {
        string changed = ChangedSettings.AsText(TabularSettings.Reader.ReadText(text, "run.conf"));
        Assert.Equal(digest, $"{TabularSettings.Reader.ReadText(changed, "changed").Configuration}");
        Assert.DoesNotContain("tensorboard", changed, StringComparison.Ordinal);
    }

    [Fact]
    public void The_text_has_no_line_for_a_setting_that_follows_from_others()
    {
        string changed = ChangedSettings.AsText(TabularSettings.Reader.ReadText(Run, "run.conf"));
        Assert.Contains("run.rounds = 5", changed, StringComparison.Ordinal);
        Assert.DoesNotContain("krum", changed, StringComparison.Ordinal);
    }

    private static string Between(FederationOptions before, string now) => ChangedSettings.Between(Registered(before), Texts.Options(now));

    private static RegisteredRun Registered(FederationOptions options) =>
        new(options.Run.RunId, options.Configuration, EffectiveConfiguration.Json(options), default, RunWish.Run, default);
}
