using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class TrainingSettings
{
    // The type of the batch size setting. A size of 0 means all examples, and is written as <c>full</c> in a file.
    private static readonly SettingType<int> BatchSize = new(
        "whole number, 1 or more, or full",
        (section, name, usual) => section.String(name, $"{usual}") switch
        {
            "full" => 0,
            // For a non-numeric value, the error message mentions both accepted forms. A number out of range gets the standard
            // message.
            var text when text.Length == 0 || char.IsLetter(text[0]) =>
                throw section.Error(name,
                    $"found the text \"{text}\"; expected a whole number of at least 1, or full, for example {name} = 10."),
            _ => section.Int(name, usual, min: 1),
        },
        value => value == 0 ? "full" : value,
        value => value == 0 ? "full" : $"{value}");

    private static readonly SettingType<ClassWeights?> Weights = new(
        "none, balanced, or list of numbers",
        (section, name, usual) => !section.HasValue(name) ? usual
            : section.HasList(name) ? section.Doubles(name, [], min: 0, max: ClassWeights.WeightMax) is { Count: > 0 } numbers ? new ClassWeights(numbers) : null
            : section.Choice(name, WeightKind.None) == WeightKind.Balanced ? ClassWeights.Balanced : null,
        value => value is null ? "none" : value.IsBalanced ? "balanced" : new JsonArray([.. value.Numbers.Select(number => (JsonNode)number)]),
        value => value?.ToString() ?? "none");

    private static readonly SettingSection<LocalTraining> Adam = new SettingSection<LocalTraining>()
        .Set("beta1", Number(0, below: 1), o => o.AdamBeta1, "The decay rate of Adam's moving average of gradients (the first "
            + "moment), in [0, 1).").CountsAlways()
        .Set("beta2", Number(0, below: 1), o => o.AdamBeta2, "The decay rate of Adam's moving average of squared gradients "
            + "(the second moment), in [0, 1).").CountsAlways()
        .Set("epsilon", Number(1e-40, 1), o => o.AdamEpsilon,
            "The constant added to Adam's denominator. Larger values give smaller steps for tiny gradients.")
            .CountsAlways();

    private static readonly SettingScope Loop = (TheRun & When("a model.kind other than flower and nvflare", o => !o.Model.IsAdapted)) with
    {
        Advice = use => use.Options.Model.IsAdapted ? "The Flower or NVFlare client has its own training loop: pass the value "
            + "in model.settings or model.arguments." : null,
    };

    private static readonly SettingScope Noisy = When("training.example-privacy.noise-multiplier", o => o.Run.Local.ExamplePrivacy is not null);

    // A noise multiplier of 0 disables example-level privacy.
    private static readonly SettingSection<ExamplePrivacy> ExamplePrivacy = new SettingSection<ExamplePrivacy>()
        .Set("noise-multiplier", Number(above: 0, below: 1e6).OrNull(1), o => o.NoiseMultiplier == 0 ? null : o.NoiseMultiplier, (o, v) => o with { NoiseMultiplier = v ?? 0 },
            "The standard deviation of the noise, divided by clip-norm. Values around 1 give an epsilon of 1 to 10; larger "
            + "values give more privacy. null disables example-level privacy.")
            .CountsAlways()
        .Set("mechanism", OneOf<ExampleMechanism>(), o => o.Mechanism,
            "The algorithm for example-level privacy. sgd (DP-SGD): each batch is a secret random sample of about "
            + "training.batch-size examples. ftrl (DP-FTRL), for sites that cannot sample: batches have a fixed order and the "
            + "noise is correlated across steps. ftrl takes several times as long as sgd and, with small batches, needs more "
            + "noise for the same epsilon.")
            .In(Noisy)
        .Set("restart-epochs", Whole(0, 1_000_000), o => o.RestartEpochs,
            "With mechanism = ftrl, the number of epochs after which DP-FTRL restarts its tree of correlated noise; 0 uses one "
            + "tree per round.")
            .CountsWhen(o => o.Mechanism != ExampleMechanism.Sgd)
            .In(When("training.example-privacy.mechanism", o => o.Run.Local.ExamplePrivacy?.Mechanism, ExampleMechanism.Ftrl))
        .Set("clip-norm", Number(1e-20, 1e20), o => o.ClipNorm,
            "The maximum Euclidean norm of each example's gradient. Lower values need less noise but bias the gradient more.")
            .CountsAlways().In(Noisy)
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The delta of (epsilon, delta)-differential privacy: the probability that the privacy guarantee fails. Choose a "
            + "value well below 1 / (number of examples at a site).")
            .CountsAlways().In(Noisy);

    private static readonly SettingSection<LocalTraining> Local = new SettingSection<LocalTraining>()
        .Set("epochs", Whole(1, 1_000_000), o => o.Epochs,
            "The number of passes over a site's examples per round. More epochs save rounds but let the sites drift apart. The "
            + "default for tables is 5, unless the run uses differential privacy.")
            .CountsAlways().In(Loop)
        .Set("batch-size", BatchSize, o => o.BatchSize,
            "The number of examples per training step; \"full\" uses all of a site's examples. With smaller batches, an epoch "
            + "takes more steps and more time.")
            .CountsAlways().In(Loop)
        .Set("learning-rate", Number(above: 0, max: float.MaxValue), o => o.LearningRate,
            "The learning rate for local training. If it is too large, training diverges and the round fails with an error "
            + "that says so. For tabular data with model.kind = softmax or logistic, the default is 0.3 unless training.epochs "
            + "is set. Linear regression lowers the rate if necessary to keep training stable.")
            .CountsAlways().In(Loop)
        .Set("momentum", Number(0, below: 1), o => o.Momentum,
            "Heavy-ball momentum, in [0, 1). The momentum buffer is reset in every round.")
            .CountsAlways().In(Loop)
        .Set("weight-decay", Number(0, 1e6), o => o.WeightDecay, "The L2 penalty added to each gradient.").CountsAlways()
            .In(Loop)
        .Set("optimizer", OneOf<LocalOptimizer>(), o => o.Optimizer,
            "The local optimiser. Adam's moments are reset in every round.")
            .CountsAlways().In(Loop)
        .Section("adam", Adam, o => o, (_, v) => v)
            .In(TheRun & When("training.optimizer", o => o.Run.Local.Optimizer, LocalOptimizer.Adam))
        .Set("steps-max", Whole(), o => o.StepsMax,
            "The maximum number of local training steps per round, which helps slow sites finish in time; 0 sets no limit.")
            .CountsAlways().In(Loop)
        .Set("clip-norm", Number(above: 0, max: 1e12).OrNull(1), o => o.ClipNorm,
            "The maximum Euclidean norm of an update. Larger updates are scaled down before they leave the site. null disables "
            + "clipping.")
            .CountsAlways().In(Everywhere)
        .Set("evaluate-first", Flag, o => o.EvaluateFirst,
            "Whether each site also evaluates the received model on its own examples before training. This costs one more "
            + "forward pass.")
            .CountsAlways().In(Loop)
        .Set("class-weights", Weights, o => o.ClassWeights,
            "The weight of each class in the training loss. balanced gives every class the same total weight at each site, "
            + "which helps to detect rare events but overestimates their probability. A list gives one weight per class, in "
            + "class order, such as [1, 20]. Metrics are not weighted.")
            .In(Loop)
        // update-precision is not a setting, but existing run identities include it.
        .OnlyIdentity("update-precision", o => Kebab(CompressionSettings.IsRounded(o.Compression) ? o.Compression.Values : ValueCode.Float32))
        .Section("example-privacy", ExamplePrivacy, o => o.ExamplePrivacy ?? new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 0 },
            (o, v) => o with { ExamplePrivacy = v.NoiseMultiplier > 0 ? v : null },
            "Example-level differential privacy: each example's gradient is clipped, and noise is added at every step. It "
            + "reduces accuracy, can halve the training speed and withholds training losses. It works best with small models "
            + "and many examples.")
            .Protects(Unless("training.example-privacy.noise-multiplier", "0"))
            .CountsWhen(o => o.ExamplePrivacy is not null)
            .In(TheRun);

    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .Set("automatic", Flag, o => o.IsAutomatic,
            "Whether the run chooses its learning rates, its local work and its end, or its number of trees, from validation "
            + "rows that the sites hold out. Settings that you state stay as they are. null means true, except for Flower and "
            + "NVFlare clients and in a file with generated or published data. See docs/reference/training.md.", usual: "null")
        .OmittedIfUsual()
        .In(TheRun & When("run.mode = rounds and real training", o => o.CanBeAutomatic))
        .Set("chosen", Texts, o => o.Chosen,
            "Recorded automatically in the store: the names of the settings that training.automatic chooses.")
        .Internal().OmittedIfUsual().CountsNever().In(Stored)
        // A run can be extended, so whether it chooses its end is no part of its identity. Older runs lack the other choices.
        .OnlyIdentity("chosen", o => string.Join(
            ' ', o.Chosen.Except(["run.rounds", "training.optimizer", "training.steps-max", "validation-rows"])))
        .CountsWhen(o => o.Run.Automatic is not null)
        .With(Local, o => o.Run.Local, (o, v) => o with { Run = o.Run with { Local = v } })
        .Set("parameters", Texts, o => o.Model.Trained, (o, v) => o with { Model = o.Model with { Trained = v } },
            "The names of the tensors to train, such as [\"head.*\"] or [\"*.lora_a\", \"*.lora_b\"]; [] trains all tensors. "
            + "Only trained tensors are sent. The others keep their initial values, which each node generates or loads from "
            + "model.from.")
            .In(Everywhere)
        .Set("device", OneOf<TrainingDevice>(), o => o.Device,
            "The device on which this site trains a TorchSharp network, or a script that calls fedactors.device(). \"auto\" uses "
            + "CUDA if it is installed and has a GPU. A named device that is missing is an error. Dense models and trees use the "
            + "CPU.")
            .CountsNever().In(Trainers & TrainerSettings.Process & When("no Flower or NVFlare client", o => !o.Model.IsAdapted))
        .Set("table-defaults", Texts, o => o.TableDefaults,
            "Recorded automatically in the store: the names of the settings that took their default values for tabular data. "
            + "These settings revert to the general defaults if no site has tabular data.")
            .Internal().CountsNever().In(Stored)
        .Set("synthetic", Flag, o => o.SyntheticTraining,
            "Whether sites generate random updates instead of training, to benchmark the rest of the system. The model learns "
            + "nothing.")
            .CountsAlways().In(Everywhere);

    private enum WeightKind { None, Balanced }
}
