using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>
/// A store identifies a run by the digest of its configuration. If one of these digests changes, existing runs cannot resume. A
/// new setting must therefore be omitted from the identity while it has its default value.
/// </summary>
public sealed class RunIdentityTests
{
    public static TheoryData<string, string> Files { get; } = new()
    {
        { "scenarios/aggregator-crash.conf", "31b2756619ee3f1c1dc6ec8972191cd2b28c265dae3385b7dfe97b4bd703b5a5" },
        { "scenarios/asynchronous-masked.conf", "d82cbffc4be29eec916b20825b8d19a3f2ba1317eefc918b076b1abcaabfc155" },
        { "scenarios/asynchronous.conf", "aaf94559e0f62f82e0b4d6ae809d5e51bff3c7131616cf65e32935be372de81a" },
        { "scenarios/byzantine.conf", "415c65f2c8526d238d4ec25d8cac2095416af1960f0258985f6345655424becf" },
        { "scenarios/compressed.conf", "916fcb6321485fd539b4d0ec8cb244ee1063061b68ee8dbd7d82509e505d407e" },
        { "scenarios/dropouts.conf", "eaf3197d96e82f6e3e8861c577867fee8540046804cc9e1fb1b484aa82df6142" },
        { "scenarios/fashion-compressed.conf", "574b33113d22b77570e773cc2c229cb08e56526b46322f43ccb1926b88fcb0ec" },
        { "scenarios/fashion-mnist.conf", "1774d13d68d6a94a1e701bd16bd4f68744b7e2283d60690bdd4ec5f0e8031af5" },
        { "scenarios/late-joiners.conf", "717e49839c7eeffb6262040d7d3fde096a1ebf9e72f0ca5ba448504233210eef" },
        { "scenarios/million.conf", "8a5b1dcd0b828567660a654de6d51f8efa03ac0793a7d10a0840a945121f82f3" },
        { "scenarios/partial-work.conf", "839cf92f8ce749332c5d1cf90b752d25ab97193ecbd1e6ee59644b656605c3c6" },
        { "scenarios/partition.conf", "cec01b271a185c3bf9a705e1cd31f6b42a812e6c9eff8cebd3bd66c2e70584ae" },
        { "scenarios/private-fashion.conf", "3843a1b69a543e467eb4797a068b551dd510da4da569619d204bc72e0109ea0c" },
        { "scenarios/private.conf", "d7bdf413d277a3b7ab7bcd647f9263866005c9ce1a544d742dac089de755a5d0" },
        { "scenarios/quickstart.conf", "f1f96264c8d7dab1ac312a3cfca6894c92fc8425e05dd616426dea8311c9d33a" },
        { "scenarios/selection.conf", "7ba5768f5c8240f299fd0b551fbae20245eeb2fd9a156783836e3240dbb3ab9d" },
        { "scenarios/slow-centres.conf", "012040d33c9f67ceeb098ddb601bcaf7e527c3d6b3dd1dae71fb3fb4f4dec4f0" },
        { "scenarios/stragglers.conf", "35032397f64266a95cb45feb70624042d5c5e4cbc6593826d33fea08d7ec9cc4" },
        { "scenarios/synthetic.conf", "a099622209060674d4f475d8db21ac78ce79d4dfcd9a66fb8b25217aa0fbe6f9" },
        { "trial.conf", "5238de487a578034c075890a8001fcd3cd511b23382c34f858422445d544f181" },
    };

    public static TheoryData<string, string> Texts { get; } = new()
    {
        {
            // Kits of earlier releases hold this trial.conf.
            """
            name = trial, seed = 8, clients.heartbeat = 1 s
            run { rounds = 5000, cohort = 3, uploads-min = 2, members-min = 2, deadline = 20 s }
            model { kind = mlp, hidden = [800, 800] }
            training { epochs = 10, batch-size = 10, learning-rate = 0.002 }
            data { source = synthetic, centres = 3, synthetic { alpha = 0.3, beta = 0.3, examples-max = 4000 } }
            """,
            "eb76d68c01b7e97d81da778050be4717279b2783f732d63060f85eb3604f2ce9"
        },
        {
            """
            name = all, description = words, seed = 99, threads = 3
            run { rounds = 7, cohort = 8, over-selection = 1.5, uploads-min = 3, deadline = 90 s, late = carry, staleness-max = 3, receipts = required, attempts-max = 4, retry-delay = 1500 us, resend-interval = 7 s, silence-max = 20 s, reconvene-max = 3 s, reconnect-grace = 1 s, members-min = 9, target-accuracy = 0.9, target-loss = 0.5, time-budget = 1 h, update-value-max = 512, examples-max = 1000, adaptive-deadline { enabled = true, percentile = 0.8, factor = 3, at-least = 1 s, window = 50 }, task-sizing { enabled = true, target = 0.7, steps-min = 2 }, suspicion { phi-max = 9, pause-min = 2 s } }
            strategy { name = fedprox, server-learning-rate = 0.5, schedule { kind = step, rounds = 10, factor = 0.5, warm-up = 2 }, fedprox.mu = 0.3 }
            training { epochs = 2, batch-size = full, learning-rate = 0.01, weight-decay = 1e-7, optimizer = adam, adam { beta1 = 0.8, beta2 = 0.99, epsilon = 1e-7 }, steps-max = 5, clip-norm = 0.125, evaluate-first = true }
            compression { values = int4, top-k = 0.5, rotation = true, error-feedback = true, block = 512, download = int8 }
            model { kind = mlp, hidden = [8, 4], activation = tanh, initialisation = he-uniform, normalisation = group, groups = 2, parameters = 9 }
            data { source = csv, centres = 20, csv { file = "a b.csv", label = y, key = k, categorical = [p, "q r"], categories = [{ column = s, values = [x, y] }], ignored = [i], standardise = false, test-share = 0.25 }, synthetic { alpha = 2, beta = 3, iid = true, features = 4, classes = 5, examples-max = 60 }, linear { features = 3, examples = 4, test-examples = 5, noise = 0.5 }, blobs { features = 3, classes = 4, examples = 5, test-examples = 6, separation = 7 }, none { examples = 8, spread = 1 }, declared { features = 9, classes = 3 }, idx { directory = d, classes = [1, 2], drawn-if-absent = true, train-max = 5, test-max = 6 } }
            partition { kind = continuous, alpha = 0.25, classes-per-centre = 3, assignment = deterministic, shards-per-centre = 4, distribution = power-law, sigma = 2, exponent = 1.5, examples-min = 5, correlation = 0.5, test-share = 0.125 }
            clients { heartbeat = 2 s, retry-delay = 3 s, retry-delay-max = 20 s, retries-max = 10 }
            selection { name = oort, power-of-choice.candidates = 3, fedcs.candidates = 4, oort { exploration = 0.8, exploration-decay = 0.9, exploration-min = 0.1, in-time = 0.5, slow-penalty = 1, pacer-rounds = 10, pacer-step = 0.2, fairness = 0.5, counted-max = 9 } }
            """,
            "066dfc1798281999afa30cf90630c796d1ab8e2cbf27c7eb584e42803f1a3918"
        },
        {
            """
            run { mode = fedbuff, fedbuff { buffer = 4, staleness = hinge, exponent = 0.75, hinge { slope = 2, delay = 3 }, staleness-max = 7 } }
            training { clip-norm = 1, example-privacy { noise-multiplier = 1.1, mechanism = ftrl, restart-epochs = 2, clip-norm = 3, delta = 1e-6 } }
            aggregation { encryption = secagg-plus, dropout-rate = 0.25, corruption-rate = 0.05, stage-timeout = 3 s, weight-max = 50 }
            """,
            "aee7a357df63d8f90e124948f4c195967fe5b06e579fd61cbf850e3eddb4c4ab"
        },
        {
            """
            run { mode = fedasync, fedasync { alpha = 0.25, staleness = constant, exponent = 0.75, staleness-max = 70 } }
            """,
            "bc6ee95ea69b9ad887c065960f67c97c566943e3d8c777e42a45334d6b57bcb9"
        },
        {
            """
            run.uploads-min = 9
            aggregation { rule = multi-krum, multi-krum { attackers = 2, chosen = 3 } }
            strategy { name = fedavgm, fedavgm { beta = 0.5, nesterov = true } }
            """,
            "b95f160df291a41c11cd6da361571214ac6d7cdc6e7bace80b6f31d347fad0e7"
        },
        {
            """
            aggregation { rule = norm-clipping, norm-clipping { clip-norm = 2, noise = 0.5 } }
            """,
            "a30e820e06248afc115989b1506d1da47ae060ebdf5dc9c36b5641f3d8ae62cf"
        },
        {
            """
            aggregation { rule = geometric-median, geometric-median { iterations = 4, smoothing = 1e-5 } }
            """,
            "07071ae67d83bb0fdd430484795766f14cce425e3f792319644474e2839b4d36"
        },
        {
            """
            aggregation { rule = trimmed-mean, trimmed-mean.trim = 0.3 }
            """,
            "0ea5d4c986463ed725348329a355519b209f937c7a3f1f5f5fa9f55527a5b4e1"
        },
        {
            """
            aggregation { rule = centered-clipping, centered-clipping { radius = 2, iterations = 3 } }
            """,
            "0776a2c705cf7e7cda241ff646b7e9da97a6b278899e0c48cefedcc7ad531fbd"
        },
        {
            """
            training.clip-norm = 1, aggregation { encryption = paillier, paillier-key-bits = 3072 }
            """,
            "ad3774f69252e43a7436ef26e98ff92f622c15b74848c17d2c5e0371b6abe213"
        },
        {
            """
            aggregation.encryption = secagg
            privacy { mechanism = distributed, noise = skellam, population = p, population-size = 100, clip-norm = 0.25, noise-multiplier = 3, epsilon = 7, delta = 1e-6, accountant = rdp, adaptive-clip { enabled = true, quantile = 0.75, learning-rate = 0.5, count-noise = 3 } }
            """,
            "5a2dbd1a2e7c1db9c607f1dd4057f6c86a0ab166fc0043dad862c4687c65ea0b"
        },
        {
            """
            strategy { name = fedsgd, server-learning-rate = 0.5, reduction = sum }
            training.batch-size = full
            compression.values = float16
            """,
            "8e025b5d153a72665080dcab0ddd8f195284db4b21a15cc030cd314111dd22de"
        },
    };

    [Theory]
    [MemberData(nameof(Files))]
    public void Run_of_a_scenario_file_keeps_its_identity(string file, string digest)
    {
        FederationOptions options = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(Path.Combine(AppContext.BaseDirectory, "hocon", file), []));

        Assert.Equal(digest, options.Configuration.ToString());
    }

    [Theory]
    [MemberData(nameof(Texts))]
    public void Run_with_many_settings_keeps_its_identity(string text, string digest) =>
        Assert.Equal(digest, TabularSettings.Reader.ReadAlone(new ConfigSection(HoconDocument.ParseText(text, "run.conf"))).Configuration.ToString());
}
