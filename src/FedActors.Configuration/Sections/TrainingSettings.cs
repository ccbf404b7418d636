using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class TrainingSettings
{
    // 0 stands for all examples, which a file calls full.
    private static readonly SettingType<int> BatchSize = new(
        "whole number, 1 or more, or full",
        (section, name, usual) => section.String(name, $"{usual}") switch
        {
            "full" => 0,
            // A text that is not a number is told of both spellings; a number out of range gets the usual error.
            var text when text.Length == 0 || char.IsLetter(text[0]) =>
                throw section.Error(name, $"found the text \"{text}\"; wanted is a whole number of at least 1, or full, for example {name} = 10."),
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
        .Set("beta1", Number(0, below: 1), o => o.AdamBeta1, "Decay of adam's first moment, in [0, 1).").CountsAlways()
        .Set("beta2", Number(0, below: 1), o => o.AdamBeta2, "Decay of adam's second moment, in [0, 1).").CountsAlways()
        .Set("epsilon", Number(1e-40, 1), o => o.AdamEpsilon, "Adam's denominator offset; larger takes smaller steps where gradients are tiny.").CountsAlways();

    private static readonly SettingScope Loop = (TheRun & When("a model.kind other than flower and nvflare", o => !o.Model.IsAdapted)) with
    {
        Advice = use => use.Options.Model.IsAdapted ? "The client has its own loop: pass the value in model.settings or model.arguments." : null,
    };

    private static readonly SettingScope Noisy = When("training.example-privacy.noise-multiplier", o => o.Run.Local.ExamplePrivacy is not null);

    // A noise multiplier of 0 stands for none.
    private static readonly SettingSection<ExamplePrivacy> ExamplePrivacy = new SettingSection<ExamplePrivacy>()
        .Set("noise-multiplier", Number(above: 0, below: 1e6).OrNull(1), o => o.NoiseMultiplier == 0 ? null : o.NoiseMultiplier, (o, v) => o with { NoiseMultiplier = v ?? 0 },
            "Standard deviation of the noise over clip-norm: around 1 for epsilons of 1 to 10, larger protects more. null trains without.").CountsAlways()
        .Set("mechanism", OneOf<ExampleMechanism>(), o => o.Mechanism,
            "sgd (DP-SGD): batches become secret random samples of about batch-size. ftrl (DP-FTRL): batches in a fixed order, for centres that cannot sample, and "
            + "noise that is kept over steps; needs more noise for the same epsilon where batches are small, and costs several times the time.")
            .In(Noisy)
        .Set("restart-epochs", Whole(0, 1_000_000), o => o.RestartEpochs,
            "With ftrl, after how many passes over the examples a new tree of noise begins; 0 keeps one for each round's training.")
            .CountsWhen(o => o.Mechanism != ExampleMechanism.Sgd)
            .In(When("training.example-privacy.mechanism", o => o.Run.Local.ExamplePrivacy?.Mechanism, ExampleMechanism.Ftrl))
        .Set("clip-norm", Number(1e-20, 1e20), o => o.ClipNorm,
            "No example's gradient counts for more than this Euclidean norm: lower needs less noise and bends the gradient more.").CountsAlways()
            .In(Noisy)
        .Set("delta", Number(above: 0, below: 1), o => o.Delta,
            "The probability with which the guarantee may fail; well below one over the examples of a centre.").CountsAlways()
            .In(Noisy);

    private static readonly SettingSection<LocalTraining> Local = new SettingSection<LocalTraining>()
        .Set("epochs", Whole(1, 1_000_000), o => o.Epochs, "Passes over a centre's examples in each round: more saves rounds and lets centres drift apart. 5 for tables, here or at the sites, unless privacy is promised.").CountsAlways()
            .In(Loop)
        .Set("batch-size", BatchSize, o => o.BatchSize, "Examples per step; full takes all of a centre at once. Smaller takes more steps and more time.").CountsAlways()
            .In(Loop)
        .Set("learning-rate", Number(above: 0, max: float.MaxValue), o => o.LearningRate,
            "The local step size; too large and training diverges, which the failed round reports. 0.3 for tables and model.kind softmax or logistic, where epochs is not set. A linear model of a number takes at most the step that its columns stand.").CountsAlways()
            .In(Loop)
        .Set("momentum", Number(0, below: 1), o => o.Momentum, "Heavy-ball momentum in [0, 1); it starts at zero in every round.").CountsAlways()
            .In(Loop)
        .Set("weight-decay", Number(0, 1e6), o => o.WeightDecay, "L2 penalty added to each gradient.").CountsAlways()
            .In(Loop)
        .Set("optimizer", OneOf<LocalOptimizer>(), o => o.Optimizer, "sgd or adam; adam's moments start at zero in every round.").CountsAlways()
            .In(Loop)
        .Section("adam", Adam, o => o, (_, v) => v)
            .In(TheRun & When("training.optimizer", o => o.Run.Local.Optimizer, LocalOptimizer.Adam))
        .Set("steps-max", Whole(), o => o.StepsMax, "At most so many steps per round, for slow centres; 0 sets no bound.").CountsAlways()
            .In(Loop)
        .Set("clip-norm", Number(above: 0, max: 1e12).OrNull(1), o => o.ClipNorm,
            "Updates longer than this Euclidean norm are scaled down to it before they leave; null sends them as they are.").CountsAlways()
            .In(Everywhere)
        .Set("evaluate-first", Flag, o => o.EvaluateFirst, "Also measure the received model on each centre's own examples: one more forward pass.").CountsAlways()
            .In(Loop)
        .Set("class-weights", Weights, o => o.ClassWeights,
            "How much an example of each class weighs in training. balanced: a rare class as much as a frequent one, at each centre, so that events are found that "
            + "few rows have; probabilities are then too high for the rare class. Or a number for each class in their order, such as [1, 20]. What is measured "
            + "is not weighted.").In(Loop)
        // Runs keep the identity that they had when this was a setting.
        .OnlyIdentity("update-precision", o => Kebab(CompressionSettings.IsRounded(o.Compression) ? o.Compression.Values : ValueCode.Float32))
        .Section("example-privacy", ExamplePrivacy, o => o.ExamplePrivacy ?? new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 0 },
            (o, v) => o with { ExamplePrivacy = v.NoiseMultiplier > 0 ? v : null },
            "Differential privacy of single examples: each example's gradient is clipped, and every step adds noise. Costs accuracy and up to half the speed, "
            + "withholds training losses, and needs small models and many examples.").CountsWhen(o => o.ExamplePrivacy is not null)
            .In(TheRun);

    public static SettingSection<FederationOptions> Section { get; } = new SettingSection<FederationOptions>()
        .With(Local, o => o.Run.Local, (o, v) => o with { Run = o.Run with { Local = v } })
        .Set("parameters", Texts, o => o.Model.Trained, (o, v) => o with { Model = o.Model with { Trained = v } },
            "The tensors to train, by name: [\"head.*\"], or [\"*.lora_a\", \"*.lora_b\"]. Only they travel; the others stay as the first model has them, which each node draws, or takes from model.from. [] trains all.")
            .In(Everywhere)
        .Set("device", OneOf<TrainingDevice>(), o => o.Device,
            "What a script of model.kind = python trains on (fedactors.device()): auto takes a GPU where its PyTorch has one. Everything else trains on the processor.").CountsNever()
            .In(Trainers & Model(ModelKind.Python))
        .Set("table-defaults", Texts, o => o.TableDefaults,
            "Written into the store: the settings that have the defaults for tables, and get those of other data if no site has a table.").CountsNever()
            .In(Stored)
        .Set("synthetic", Flag, o => o.SyntheticTraining, "Draw updates instead of training, to measure everything else; nothing is learnt.").CountsAlways()
            .In(Everywhere);

    private enum WeightKind { None, Balanced }
}
