namespace FedActors.Learning.Processes;

/// <summary>The texts of frames, named as in <see cref="FrameKind"/>. Names in JSON have underscores: learning_rate.</summary>
public static class TrainerMessage
{
    /// <summary>The version of the protocol.</summary>
    public const int Protocol = 1;

    private const string WholeBatches = "it gives the gradients of whole batches, not of single examples";

    /// <summary>What a trainer learns first.</summary>
    public sealed record Start
    {
        /// <summary>The version of the protocol.</summary>
        public int Protocol { get; init; } = TrainerMessage.Protocol;

        /// <summary>What the first model is drawn from.</summary>
        public required uint Seed { get; init; }

        /// <summary>How many centres this process trains for: 1 at a node, all of them where a run is in one process.</summary>
        public required int Centres { get; init; }

        /// <summary>Features of each example that is sent; 0 where the trainer has its own.</summary>
        public int Features { get; init; }

        /// <summary>Where examples are pictures: channels, height and width, whose product is <see cref="Features"/>; null for rows of a table.</summary>
        public IReadOnlyList<int>? Picture { get; init; }

        /// <summary>Classes of these examples; 0 where they have values, or there are none.</summary>
        public int Classes { get; init; }

        /// <summary>Values of each example; 0 where they have classes, or there are none.</summary>
        public int Targets { get; init; }

        /// <summary>The script's own settings, as an object; null for none.</summary>
        public JsonElement? Settings { get; init; }

        /// <summary>The script's command line.</summary>
        public IReadOnlyList<string>? Arguments { get; init; }

        /// <summary>The centre that the process is started for.</summary>
        public int Centre { get; init; }

        /// <summary>The name of that centre's site.</summary>
        public string? Site { get; init; }

        /// <summary>Whether it is a node's process, which serves only that centre.</summary>
        public bool IsAlone { get; init; }

        /// <summary>Whether no run is known yet, so that settings and arguments may be missing.</summary>
        public bool IsTrial { get; init; }

        /// <summary>The process id of FedActors.</summary>
        public int Parent { get; init; }
    }

    /// <summary>What a trainer trains.</summary>
    public sealed record Ready
    {
        /// <summary>The version of the protocol.</summary>
        public required int Protocol { get; init; }

        /// <summary>What trains, for people: framework and version.</summary>
        public string Software { get; init; } = "";

        /// <summary>The tensors as they lie in the vector: in the order of their names, which model files have, too.</summary>
        public required IReadOnlyList<Tensor> Parameters { get; init; }

        /// <summary>The tensors that are not in the vector. A trainer that lists them, or none, holds them itself; see <see cref="Part"/>.</summary>
        public IReadOnlyList<Tensor>? Others { get; init; }

        /// <summary>The text of peft's adapter_config.json; null if the model has no adapter.</summary>
        public string? Adapter { get; init; }

        /// <summary>How many examples of its own a trainer has for each centre; empty where it trains on what is sent.</summary>
        public IReadOnlyList<long> Examples { get; init; } = [];

        /// <summary>Why it cannot train with example privacy, as a sentence without its end; null where it can.</summary>
        public string? ExamplePrivacyFlaw { get; init; } = WholeBatches;

        /// <summary>Whether it has examples of its own to measure models on.</summary>
        public bool HasTests { get; init; }

        /// <summary>Whether those differ between centres, so that each centre is asked and the results are pooled.</summary>
        public bool TestsPerSite { get; init; }

        /// <summary>The number of an open file that is memory for vectors, if FedActors maps it, too; null where they go through the pipe.</summary>
        public int? SharedFile { get; init; }

        /// <summary>Whether it knows its examples only after training. <see cref="Examples"/> are estimates then.</summary>
        public bool CountsLater { get; init; }

        /// <summary>Whether a task can leave state in the process, which no other site may then use.</summary>
        public bool HasState { get; init; }

        /// <summary>Whether it answers <see cref="FrameKind.Fork"/>.</summary>
        public bool Forks { get; init; }

        /// <summary>Whether it has used <see cref="Start.Site"/> or <see cref="Start.Centre"/>, and so serves no other site.</summary>
        public bool IsOfSite { get; init; }
    }

    /// <summary>One tensor.</summary>
    public sealed record Tensor(string Name, IReadOnlyList<int> Shape)
    {
        /// <summary>A buffer is averaged and never stepped. Frozen and kept tensors do not travel; only a frozen one can be trained.</summary>
        public const string Buffer = "buffer", Frozen = "frozen", Kept = "kept";

        /// <summary>One of the three above; null for a parameter. For a buffer, the answer to a gradient task has its values.</summary>
        public string? Role { get; init; }

        /// <summary>The other names of a tied tensor.</summary>
        public IReadOnlyList<string>? Aliases { get; init; }

        /// <summary>Its name in a peft adapter file.</summary>
        public string? AdapterName { get; init; }

        internal IEnumerable<string> Names => [Name, .. Aliases ?? [], .. AdapterName is null ? [] : (string[])[AdapterName]];

        internal long Values => Shape.Aggregate(1L, (count, size) => count * size);
    }

    /// <summary>Examples that are kept under a number. Features follow, row by row, then a class or values for each row.</summary>
    public sealed record Examples(int Set, int Rows, int Features, int Classes, int Targets);

    /// <summary>The examples of that number are there, or the part of the model is known.</summary>
    public sealed record Taken(int Set)
    {
        /// <summary>As <see cref="Ready.ExamplePrivacyFlaw"/>, for the part: the head of a network may have gradients of single examples where the whole has not.</summary>
        public string? ExamplePrivacyFlaw { get; init; } = WholeBatches;

        /// <summary>SHA-256 of the safetensors file of the floating-point tensors that do not travel, as float32; null if there are none.</summary>
        public string? FrozenDigest { get; init; }

        /// <summary>The same of the kept tensors.</summary>
        public string? KeptDigest { get; init; }
    }

    /// <summary>
    /// The tensors of the vector from now on. The whole model follows, unless the trainer has listed <see cref="Ready.Others"/>:
    /// then nothing follows, and the trainer answers with its values of the vector.
    /// </summary>
    /// <param name="Trained">Names of tensors, in their order.</param>
    public sealed record Part(IReadOnlyList<string> Trained)
    {
        /// <summary>A safetensors file that has values for tensors outside the vector; null for none.</summary>
        public string? File { get; init; }

        /// <summary>Whether exactly the named tensors are trained, whatever the model says.</summary>
        public bool Unfreezes { get; init; }

        /// <summary>If set, the vector stays as it is, and the trainer writes the named tensors to this safetensors file.</summary>
        public string? SaveTo { get; init; }
    }

    /// <summary>A task. The model follows, then the anchor and the correction where there are any.</summary>
    public sealed record Train
    {
        /// <summary>Which examples, as <see cref="Examples.Set"/> numbers them; 0 for the trainer's own.</summary>
        public required int Set { get; init; }

        /// <summary>Whose examples, from 0.</summary>
        public required int Centre { get; init; }

        /// <summary>The round.</summary>
        public required int Round { get; init; }

        /// <summary>How many rounds the run has; null if its seeds do not say it.</summary>
        public int? Rounds { get; init; }

        /// <summary>The name of the centre's site.</summary>
        public string? Site { get; init; }

        /// <summary>The name of the strategy, if it does more at the site than train.</summary>
        public string? Strategy { get; init; }

        /// <summary>Which of learning_rate, epochs and batch_size the run has set.</summary>
        public IReadOnlyList<string>? Stated { get; init; }

        /// <summary>What batches and everything else are drawn from: another one for each round, centre and draw.</summary>
        public required uint Seed { get; init; }

        /// <summary>Passes over the examples.</summary>
        public required int Epochs { get; init; }

        /// <summary>Examples of a batch; 0 for all.</summary>
        public required int BatchSize { get; init; }

        /// <summary>The step size.</summary>
        public required double LearningRate { get; init; }

        /// <summary>Momentum of SGD.</summary>
        public double Momentum { get; init; }

        /// <summary>L2 penalty.</summary>
        public double WeightDecay { get; init; }

        /// <summary>sgd or adam.</summary>
        public required LocalOptimizer Optimizer { get; init; }

        /// <summary>Adam's decay of the first moment.</summary>
        public double Beta1 { get; init; }

        /// <summary>Adam's decay of the second moment.</summary>
        public double Beta2 { get; init; }

        /// <summary>Adam's denominator offset.</summary>
        public double Epsilon { get; init; }

        /// <summary>At most so many steps; 0 sets no bound.</summary>
        public int StepsMax { get; init; }

        /// <summary>Take no step and answer with the mean gradient in the place of a model.</summary>
        public bool GradientOnly { get; init; }

        /// <summary>What an example of each class weighs in the loss; null where all weigh the same.</summary>
        public IReadOnlyList<float>? ClassWeights { get; init; }

        /// <summary>mu of the term mu/2 |w - anchor|^2 beside the loss.</summary>
        public double Proximal { get; init; }

        /// <summary>Whether an anchor follows the model; else the model is the anchor.</summary>
        public bool HasAnchor { get; init; }

        /// <summary>Whether a vector follows that is added to every gradient.</summary>
        public bool HasCorrection { get; init; }

        /// <summary>How each example is protected; null where none is.</summary>
        public ExamplePrivacy? ExamplePrivacy { get; init; }

        /// <summary>With <see cref="ExamplePrivacy"/>, 32 bytes that samples and noise follow from; for this task only.</summary>
        public byte[]? Secret { get; init; }

        /// <summary>The same as dense models have it.</summary>
        [JsonIgnore]
        public LocalTraining Local => new()
        {
            Epochs = Epochs, BatchSize = BatchSize, LearningRate = LearningRate, Momentum = Momentum, WeightDecay = WeightDecay, Optimizer = Optimizer, AdamBeta1 = Beta1, AdamBeta2 = Beta2,
            AdamEpsilon = Epsilon, StepsMax = StepsMax, GradientOnly = GradientOnly, ExamplePrivacy = ExamplePrivacy,
        };
    }

    /// <summary>How far a task is.</summary>
    public sealed record Progress(int Steps);

    /// <summary>How a task went; the trained model follows, or the gradient.</summary>
    /// <param name="Examples">How many examples it trained on.</param>
    /// <param name="Steps">Steps taken.</param>
    /// <param name="Loss">Mean loss over them; null where the trainer does not know it.</param>
    public sealed record Trained(long Examples, int Steps, double? Loss)
    {
        /// <summary>Named metrics of the training; null for none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>Why a metric is left out; null if none is.</summary>
        public string? Problem { get; init; }

        /// <summary>Whether the process holds nothing that the site's next task needs.</summary>
        public bool IsStateless { get; init; }

        /// <summary>Whether a stop frame has cut training short; null if the trainer does not say.</summary>
        public bool? Stopped { get; init; }

        /// <summary>After a stop, how long the rest would have taken; null if that is unknown.</summary>
        public double? SecondsLeft { get; init; }

        /// <summary>The tensors that the trainer holds in 16 bits, each with BF16 or F16; null for none.</summary>
        public IReadOnlyDictionary<string, string>? Rounded { get; init; }
    }

    /// <summary>A model to be measured; it follows.</summary>
    public sealed record Evaluate
    {
        /// <summary>Which examples, as <see cref="Examples.Set"/> numbers them; 0 for the trainer's own.</summary>
        public required int Set { get; init; }

        /// <summary>Whose examples, from 0; -1 for those of all.</summary>
        public required int Centre { get; init; }

        /// <summary>The name of that site; null if it is not given.</summary>
        public string? Site { get; init; }

        /// <summary>Of the trainer's own: those that it trains on, or those that it keeps for testing.</summary>
        public bool IsTraining { get; init; }

        /// <summary>Whether the answers to all examples are wanted, too.</summary>
        public bool WantsAnswers { get; init; }
    }

    /// <summary>
    /// How good a model is. Where answers were asked for they follow, a row for each example: its class and the probability of each class, or its values and what the
    /// model gives for them.
    /// </summary>
    public sealed record Evaluated
    {
        /// <summary>How many examples there are.</summary>
        public required long Examples { get; init; }

        /// <summary>Mean loss; null where it is no number.</summary>
        public double? Loss { get; init; }

        /// <summary>Share of right answers; null where there are no classes.</summary>
        public double? Accuracy { get; init; }

        /// <summary>Classes that answers are told of; 0 where they are values.</summary>
        public int Classes { get; init; }

        /// <summary>Named metrics, with loss and accuracy among them if they are known; null from trainers that have none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>Why a metric is left out; null if none is.</summary>
        public string? Problem { get; init; }

        /// <summary>Whether the script's own function has measured, so that the loss need not be a squared error.</summary>
        public bool IsCustom { get; init; }
    }

    /// <summary>Asks for a copy of the process.</summary>
    /// <param name="Files">Its standard input, output and error.</param>
    /// <param name="Released">Earlier copies that may be reaped.</param>
    public sealed record Fork(IReadOnlyList<string> Files, IReadOnlyList<int> Released);

    /// <summary>The copy's process id.</summary>
    public sealed record Forked(int Id);

    /// <summary>Ends a task early.</summary>
    /// <param name="Keep">true: what is done is the task's result. false: nobody wants it any more.</param>
    public sealed record Stop(bool Keep);

    /// <summary>Why there is no answer.</summary>
    public sealed record Failed(string Reason)
    {
        /// <summary>Whether the reason has nothing of the data, so that it may leave the site.</summary>
        [JsonPropertyName("is_tellable")]
        public bool IsShareable { get; init; }

        /// <summary>At a trial start: whether the script had asked for settings or arguments before it failed.</summary>
        public bool NeedsSettings { get; init; }
    }
}
