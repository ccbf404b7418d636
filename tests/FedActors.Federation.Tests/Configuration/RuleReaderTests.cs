using FedActors.Core.Aggregation.Robust;
using FedActors.Core.Robust;
using FedActors.Core.Rounds;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

public sealed class RuleReaderTests
{
    [Fact]
    public void One_line_takes_a_rule_with_a_quorum_that_fits()
    {
        Assert.Null(Texts.Options("").Run.Rule);
        RunOptions run = Texts.Options("aggregation.rule = krum").Run;
        Assert.Equal((new Krum(2), 7), (run.Rule, run.UploadsMin));
        run = Texts.Options("aggregation.rule = bulyan").Run;
        Assert.Equal((new Bulyan(1), 7), (run.Rule, run.UploadsMin));
        run = Texts.Options("run.cohort = 20, data.centres = 20, aggregation.rule = bulyan").Run;
        Assert.Equal((new Bulyan(4), 19), (run.Rule, run.UploadsMin));
        Assert.Equal(5, Texts.Options("aggregation.rule = trimmed-mean").Run.UploadsMin);
        Assert.Equal(0.01, Texts.Options("aggregation.rule = geometric-median, compression.top-k = 0.01").Run.Local.Compression.TopShare);
        Assert.Equal(9, Texts.Options("run.uploads-min = 9, aggregation.rule = median").Run.UploadsMin);
    }

    [Theory]
    [InlineData("aggregation { rule = krum, krum.attackers = 4 }", "run.cohort", "11 updates", "2f + 3 for f = 4")]
    [InlineData("run.uploads-min = 6, aggregation { rule = krum, krum.attackers = 2 }", "run.uploads-min", "7 updates", "2f + 3 for f = 2")]
    [InlineData("aggregation { rule = bulyan, bulyan.attackers = 2 }", "run.cohort", "11 updates", "4f + 3 for f = 2")]
    [InlineData("run.cohort = 4, aggregation.rule = krum", "run.cohort", "5 updates", "f = 1")]
    [InlineData("aggregation { rule = multi-krum, multi-krum { attackers = 2, chosen = 7 } }", "run.cohort", "11 updates", "7 that are selected")]
    [InlineData("aggregation { rule = trimmed-mean, trimmed-mean.trim = 0.5 }", "aggregation.trimmed-mean.trim", "0.5", "below")]
    [InlineData("run.uploads-min = 4, aggregation { rule = trimmed-mean }", "run.uploads-min", "5 updates", "0.2")]
    [InlineData("run { cohort = 2 }, aggregation.rule = median", "run.cohort", "3 updates", "median")]
    [InlineData("aggregation { rule = median, encryption = secagg-plus }, training.clip-norm = 1", "aggregation.rule", "encryption", "sum")]
    [InlineData("aggregation.rule = median, privacy { mechanism = central, noise-multiplier = 1 }", "aggregation.rule", "mechanism", "noise")]
    [InlineData("aggregation.rule = median, run.late = carry", "run.late", "only one update per round", "refuse")]
    [InlineData("aggregation.rule = median, compression.top-k = 0.01", "compression.top-k", "0.01", "would not change")]
    [InlineData("aggregation.rule = trimmed-mean, compression.top-k = 0.5", "compression.top-k", "trimmed-mean")]
    [InlineData("aggregation.rule = bulyan, compression.top-k = 0.5", "compression.top-k", "bulyan")]
    [InlineData("aggregation.rule = crum", "aggregation.rule", "krum", "median")]
    public void What_cannot_work_is_refused_with_the_rule_and_the_numbers(string text, string setting, params string[] words)
    {
        string message = Assert.Throws<HoconException>(() => Texts.Options(text)).Message;
        Assert.All(words.Prepend(setting), word => Assert.Contains(word, message, StringComparison.Ordinal));
    }
}
