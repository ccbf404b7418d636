using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;

namespace FedActors.Federation.Tests.Configuration;

public sealed class EffectiveConfigurationTests
{
    private const string Text = """
        name = x, seed = 3, run { cohort = 4, retry-delay = 1500 us, target-loss = 0.5 }
        training { batch-size = full, clip-norm = 0.125, adam.epsilon = 1e-7 }
        model { kind = mlp, hidden = [3, 2], initialisation = glorot-uniform }
        data { source = csv, csv { file = "a b.csv", label = y, categorical = [p, "q r"], key = k } }
        partition { kind = natural }
        """;

    [Theory]
    [InlineData("")]
    [InlineData(Text)]
    [InlineData("training.example-privacy { noise-multiplier = 0.7, clip-norm = 2 }")]
    [InlineData("training.clip-norm = 1, aggregation { encryption = secagg-plus, dropout-rate = 0.3, weight-max = 50 }")]
    [InlineData("compression.values = float16")]
    [InlineData("compression { values = int4, rotation = true, block = 512 }")]
    [InlineData("compression { values = sign, top-k = 0.05 }")]
    [InlineData("compression.download = int4")]
    [InlineData("aggregation { rule = krum }")]
    [InlineData("aggregation { rule = multi-krum, multi-krum { attackers = 1, chosen = 3 } }")]
    [InlineData("run.cohort = 20, aggregation { rule = bulyan, bulyan.attackers = 4 }")]
    [InlineData("aggregation { rule = median }")]
    [InlineData("aggregation { rule = trimmed-mean, trimmed-mean.trim = 0.3 }")]
    [InlineData("aggregation { rule = geometric-median, geometric-median { iterations = 4, smoothing = 1e-5 } }")]
    [InlineData("aggregation { rule = centered-clipping, centered-clipping { radius = 2, iterations = 3 } }")]
    [InlineData("aggregation { rule = norm-clipping, norm-clipping { clip-norm = 3, noise = 0.025 } }")]
    [InlineData("training.clip-norm = 1, aggregation { encryption = paillier, paillier-key-bits = 3072 }")]
    [InlineData("aggregation.encryption = secagg, privacy { mechanism = distributed, noise = skellam, accountant = rdp, noise-multiplier = 3, adaptive-clip { enabled = true, count-noise = 3 } }")]
    [InlineData("privacy { mechanism = central, noise-multiplier = 1.5, population = p, clip-norm = 0.25, adaptive-clip { enabled = true, count-noise = 3 } }")]
    [InlineData("strategy { name = fedavgm, fedavgm { beta = 0.5, nesterov = true }, schedule { kind = cosine, rounds = 30 } }")]
    [InlineData("run { mode = fedbuff, fedbuff { buffer = 4, staleness = hinge, hinge.slope = 2, staleness-max = 7 } }")]
    [InlineData("run { mode = fedasync, fedasync { alpha = 0.25, exponent = 0.75 } }")]
    [InlineData("data.source = idx, partition { kind = quantity, distribution = power-law, exponent = 1.5, sigma = 2 }")]
    [InlineData("data { source = csv, csv { file = a.csv, label = y, key = age } }, partition { kind = continuous, correlation = 0.5 }")]
    [InlineData("data { source = idx, idx.classes = [0, 2, 6] }, partition { kind = pathological, classes-per-centre = 1, assignment = first-deterministic, test-share = 0.25 }")]
    [InlineData("selection { name = power-of-choice, power-of-choice.candidates = 3, oort { fairness = 0.5, counted-max = 7 } }")]
    public void Effective_configuration_reads_back_to_itself(string text)
    {
        FederationOptions options = Texts.Options(text);

        string json = EffectiveConfiguration.Json(options);
        FederationOptions again = Texts.Options(json);

        Assert.Equal(json, EffectiveConfiguration.Json(again));
        Assert.Equal(options.Configuration, again.Configuration);
    }

    [Theory]
    [InlineData("seed = 2")]
    [InlineData("name = other")]
    [InlineData("run.cohort = 9")]
    [InlineData("training.learning-rate = 0.2")]
    [InlineData("training.example-privacy.noise-multiplier = 1")]
    [InlineData("compression.values = float16")]
    [InlineData("compression.values = int8")]
    [InlineData("compression.download = int8")]
    [InlineData("compression.top-k = 0.1")]
    [InlineData("model.initialisation = pytorch")]
    [InlineData("run.mode = fedbuff")]
    [InlineData("strategy.name = fedadam")]
    [InlineData("strategy { name = fedprox, fedprox.mu = 0.3 }")]
    [InlineData("strategy.schedule.kind = linear")]
    [InlineData("data.synthetic.alpha = 0.5")]
    [InlineData("partition.distribution = power-law")]
    [InlineData("partition.exponent = 2")]
    [InlineData("data.source = idx, partition.test-share = 0.1")]
    [InlineData("data { source = idx, idx.classes = [1, 2] }")]
    [InlineData("selection.name = oort")]
    [InlineData("privacy { mechanism = central, noise-multiplier = 1.5 }")]
    [InlineData("training.clip-norm = 1, aggregation.encryption = secagg")]
    [InlineData("run.uploads-min = 7, aggregation.rule = krum")]
    public void Digest_changes_with_what_changes_a_run(string text) =>
        Assert.NotEqual(Texts.Options("").Configuration, Texts.Options(text).Configuration);

    [Theory]
    [InlineData("threads = 2")]
    [InlineData("run { mode = rounds, fedbuff.buffer = 3 }")]
    [InlineData("description = later")]
    [InlineData("run.rounds = 99")]
    [InlineData("strategy.fedprox.mu = 0.3")]
    [InlineData("run.target-accuracy = 0.9")]
    [InlineData("run.time-budget = 1h")]
    [InlineData("data.idx.directory = elsewhere")]
    [InlineData("run { cohort = 10.0, deadline = 1 minute }")]
    public void Digest_does_not_change_with_what_only_says_when_to_stop_or_where(string text) =>
        Assert.Equal(Texts.Options("").Configuration, Texts.Options(text).Configuration);
}
