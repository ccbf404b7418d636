namespace FedActors.Learning.Processes;

/// <summary>
/// The JSON payloads of frames, named as in <see cref="FrameKind"/>. JSON property names use snake case, such as learning_rate.
/// </summary>
public static class TrainerMessage
{
    /// <summary>The version of the protocol.</summary>
    public const int Protocol = 1;

    private const string WholeBatches = "the trainer returns per-batch gradients, not per-example gradients";

    /// <summary>The first message that a trainer receives.</summary>
    public sealed record Start
    {
        /// <summary>The version of the protocol.</summary>
        public int Protocol { get; init; } = TrainerMessage.Protocol;

        /// <summary>The random seed of the initial model.</summary>
        public required uint Seed { get; init; }

        /// <summary>
        /// The number of sites that this process trains for: 1 on a node, or the total number of sites in a single-process run.
        /// </summary>
        public required int Centres { get; init; }

        /// <summary>The number of features of each example that is sent; 0 if the trainer loads its own data.</summary>
        public int Features { get; init; }

        /// <summary>
        /// The channels, height and width of images, whose product is <see cref="Features"/>; null for table rows.
        /// </summary>
        public IReadOnlyList<int>? Picture { get; init; }

        /// <summary>The number of classes; 0 for regression, or if no examples are sent.</summary>
        public int Classes { get; init; }

        /// <summary>The number of targets per example; 0 for classification, or if no examples are sent.</summary>
        public int Targets { get; init; }

        /// <summary>True if the targets are only placeholders, as for an autoencoder; otherwise null.</summary>
        public bool? HasNoLabel { get; init; }

        /// <summary>The training batch, which probes must not exceed; 0 for all examples, or if it is unknown.</summary>
        public int BatchSize { get; init; }

        /// <summary>Whether no task will follow, so that the trainer need not load any data.</summary>
        public bool NeedsOnlyModel { get; init; }

        /// <summary>The script-specific settings, as a JSON object; null for none.</summary>
        public JsonElement? Settings { get; init; }

        /// <summary>The script's command line.</summary>
        public IReadOnlyList<string>? Arguments { get; init; }

        /// <summary>The index of the site that the process is started for.</summary>
        public int Centre { get; init; }

        /// <summary>The name of the site that the process is started for.</summary>
        public string? Site { get; init; }

        /// <summary>The sites that a TorchSharp network loads data for, by index, as far as they are known.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal IReadOnlyList<LoadingSite>? LoadingSites { get; init; }

        /// <summary>Whether the process belongs to a node and serves only that node's site.</summary>
        public bool IsAlone { get; init; }

        /// <summary>
        /// Whether this is a trial start, which tests the script before there is a run. If so, settings and arguments may be
        /// missing.
        /// </summary>
        public bool IsTrial { get; init; }

        /// <summary>The ID of the FedActors process that started the trainer.</summary>
        public int Parent { get; init; }
    }

    /// <summary>The trainer's description of its model.</summary>
    public sealed record Ready
    {
        /// <summary>The version of the protocol.</summary>
        public required int Protocol { get; init; }

        /// <summary>The framework and its version, for display.</summary>
        public string Software { get; init; } = "";

        /// <summary>The tensors in the order in which they appear in the vector: sorted by name, as in model files.</summary>
        public required IReadOnlyList<Tensor> Parameters { get; init; }

        /// <summary>
        /// The tensors that are not in the exchanged vector. If this list is present (even if it is empty), the trainer stores
        /// those tensors itself; see <see cref="Part"/>.
        /// </summary>
        public IReadOnlyList<Tensor>? Others { get; init; }

        /// <summary>The tensors without values, which a strict load expects in a file all the same.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal IReadOnlyList<Tensor>? Empty { get; init; }

        /// <summary>The name of the model's last parameter, whose layer may have another size in <c>model.from</c>.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal string? LastParameter { get; init; }

        /// <summary>The text of PEFT's adapter_config.json; null if the model has no adapter.</summary>
        public string? Adapter { get; init; }

        /// <summary>
        /// The number of examples that the trainer loaded for each site; empty if it trains on examples that FedActors sends.
        /// </summary>
        public IReadOnlyList<long> Examples { get; init; } = [];

        /// <summary>
        /// The reason why the trainer does not support example-level privacy, without a final full stop; null if it is
        /// supported.
        /// </summary>
        public string? ExamplePrivacyFlaw { get; init; } = WholeBatches;

        /// <summary>
        /// Whether the trainer supports <see cref="Evaluate.WantsLabels"/>, <see cref="Evaluate.Rows"/> and
        /// <see cref="Train.HeldOut"/> on the examples that it loads.
        /// </summary>
        public bool SelectsRows { get; init; }

        /// <summary>Whether the trainer supports <see cref="Evaluate.WantsStatistics"/>.</summary>
        public bool MeasuresStatistics { get; init; }

        /// <summary>Whether the trainer supports <see cref="Evaluate.WantsInputsOf"/>.</summary>
        public bool MeasuresInputs { get; init; }

        /// <summary>Whether the trainer is a Flower client whose server must lead a run in this process.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        internal bool NeedsServer { get; init; }

        /// <summary>Whether the trainer supports <see cref="Evaluate.IsFresh"/>.</summary>
        [JsonInclude]
        internal bool LoadsFreshModule { get; init; }

        /// <summary>Whether the trainer has its own test examples.</summary>
        public bool HasTests { get; init; }

        /// <summary>
        /// Whether the test examples differ between sites, so that each site is evaluated and the results are pooled.
        /// </summary>
        public bool TestsPerSite { get; init; }

        /// <summary>
        /// The file descriptor of the shared memory for vectors, which is used only if FedActors also maps it; null if vectors
        /// are sent through the pipe.
        /// </summary>
        public int? SharedFile { get; init; }

        /// <summary>
        /// Whether the trainer can determine its number of examples only after training. If so, the counts in
        /// <see cref="Examples"/> are estimates.
        /// </summary>
        public bool CountsLater { get; init; }

        /// <summary>Whether a task can leave state in the process. Such a process must not serve another site.</summary>
        public bool HasState { get; init; }

        /// <summary>Whether the trainer supports <see cref="FrameKind.Fork"/>.</summary>
        public bool Forks { get; init; }

        /// <summary>Whether the trainer supports <see cref="FrameKind.Fetch"/>.</summary>
        [JsonInclude]
        internal bool Fetches { get; init; }

        /// <summary>Whether the trainer supports <see cref="FrameKind.Finish"/>.</summary>
        public bool Finishes { get; init; }

        /// <summary>
        /// Whether the trainer has read <see cref="Start.Site"/> or <see cref="Start.Centre"/>, and therefore cannot be reused
        /// for another site.
        /// </summary>
        public bool IsOfSite { get; init; }

        /// <summary>Whether a prediction depends on the other examples, so that they must all be scored together.</summary>
        public bool MixesRows { get; init; }

        /// <summary>Whether only a task can reveal the batch size, so that a site validates after its first task.</summary>
        public bool MayHaveLoader { get; init; }

        /// <summary>
        /// The parameters' names from the first layer to the last; null unless the trainer supports <see cref="Train.Frozen"/>.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<string>? ParameterOrder { get; init; }
    }

    /// <summary>The name and shape of one tensor in the trainer's model.</summary>
    public sealed record Tensor(string Name, IReadOnlyList<int> Shape)
    {
        /// <summary>
        /// The roles of tensors. A buffer is averaged but never updated by an optimiser. Tensors with the role "frozen" or
        /// "kept" are not in the trainer's first vector. A run can select a "frozen" tensor for training, and a "kept" one with
        /// an integer type for agreement.
        /// </summary>
        public const string Buffer = "buffer", Frozen = "frozen", Kept = "kept";

        /// <summary>
        /// <see cref="Buffer"/>, <see cref="Frozen"/> or <see cref="Kept"/>; null for an ordinary parameter. For a buffer, the
        /// response to a gradient task contains the buffer's values instead of a gradient.
        /// </summary>
        public string? Role { get; init; }

        /// <summary>The other names of a tied tensor.</summary>
        public IReadOnlyList<string>? Aliases { get; init; }

        /// <summary>The tensor's name in a PEFT adapter file.</summary>
        public string? AdapterName { get; init; }

        /// <summary>
        /// The element type of an integer or boolean buffer whose values float32 holds exactly, such as I64; otherwise null.
        /// </summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal string? IntegerType { get; init; }

        /// <summary>Whether every site continues from the mean of these integers, as under Flower and NVFlare.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        internal bool IsAveraged { get; init; }

        /// <summary>Whether this is a running statistic of a frozen layer, which the trainer can keep fixed.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        internal bool IsOfFrozenLayer { get; init; }

        /// <summary>Whether this is the batch counter of a normalisation layer, which has no effect on predictions.</summary>
        internal bool IsCounter => Name.EndsWith("num_batches_tracked", StringComparison.Ordinal);

        internal IEnumerable<string> Names => [Name, .. Aliases ?? [], .. AdapterName is null ? [] : (string[])[AdapterName]];

        internal long Values => Shape.Aggregate(1L, (count, size) => count * size);
    }

    /// <summary>
    /// A numbered set of examples for the trainer to store. The features follow row by row, and then the class or targets of
    /// each row.
    /// </summary>
    public sealed record Examples(int Set, int Rows, int Features, int Classes, int Targets)
    {
        /// <summary>Whether no features follow, because the trainer asks for them with <see cref="FrameKind.Fetch"/>.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        internal bool IsFetched { get; init; }
    }

    /// <summary>Acknowledges a set of examples or a <see cref="Part"/> message.</summary>
    public sealed record Taken(int Set)
    {
        /// <summary>
        /// Like <see cref="Ready.ExamplePrivacyFlaw"/>, but for the trained tensors only. A network's final layers may support
        /// per-example gradients even if the whole network does not.
        /// </summary>
        public string? ExamplePrivacyFlaw { get; init; } = WholeBatches;

        /// <summary>
        /// The SHA-256 digest of a safetensors file of the frozen floating-point tensors, as float32; null if there are none.
        /// </summary>
        public string? FrozenDigest { get; init; }

        /// <summary>
        /// The SHA-256 digest of the tensors with the "kept" role, computed like the digest of the frozen tensors.
        /// </summary>
        public string? KeptDigest { get; init; }
    }

    /// <summary>
    /// Selects the tensors that all later vectors contain. The whole model is sent after this message, unless the trainer has
    /// listed <see cref="Ready.Others"/>. In that case no values are sent, and the trainer responds with its current values of
    /// the selected tensors.
    /// </summary>
    /// <param name="Trained">The names of the tensors, in vector order.</param>
    public sealed record Part(IReadOnlyList<string> Trained)
    {
        /// <summary>
        /// The path of a safetensors file with the values of the tensors that are not exchanged; null for none.
        /// </summary>
        public string? File { get; init; }

        /// <summary>Whether exactly the named tensors are trained, even if the model marks some of them as frozen.</summary>
        public bool Unfreezes { get; init; }

        /// <summary>
        /// The path of a safetensors file to which the trainer writes the named tensors. If it is set, the selection of
        /// exchanged tensors does not change.
        /// </summary>
        public string? SaveTo { get; init; }
    }

    /// <summary>
    /// A training task. The model follows this message, and then the proximal anchor and the gradient correction if they are
    /// present.
    /// </summary>
    public sealed record Train
    {
        /// <summary>
        /// The <see cref="Examples.Set"/> number of the examples; 0 for examples that the trainer loads itself.
        /// </summary>
        public required int Set { get; init; }

        /// <summary>The zero-based index of the site.</summary>
        public required int Centre { get; init; }

        /// <summary>The round number.</summary>
        public required int Round { get; init; }

        /// <summary>The run's total number of rounds; null if the seed nodes do not report it.</summary>
        public int? Rounds { get; init; }

        /// <summary>The name of the site.</summary>
        public string? Site { get; init; }

        /// <summary>The name of the strategy, if the strategy affects local training.</summary>
        public string? Strategy { get; init; }

        /// <summary>
        /// The names of the settings that the run sets explicitly: any of learning_rate, epochs and batch_size.
        /// </summary>
        public IReadOnlyList<string>? Stated { get; init; }

        /// <inheritdoc cref="LocalTraining.Instruction"/>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal string? Instruction { get; init; }

        /// <summary>
        /// The random seed for batches and all other randomness. It differs for each round and site, and for each task of a
        /// round that requests a different shuffle of the examples.
        /// </summary>
        public required uint Seed { get; init; }

        /// <summary>The number of passes over the examples.</summary>
        public required int Epochs { get; init; }

        /// <summary>The number of examples per batch; 0 for a single batch of all examples.</summary>
        public required int BatchSize { get; init; }

        /// <summary>
        /// The most examples to pass through the model at once; null for no limit. The number of steps stays the same: a step
        /// adds up the gradients of its batch's parts or, if the user's loop takes it, uses only the first part.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public int? BatchMax { get; init; }

        /// <summary>The bytes that a step's tensors may take on a simulated or emulated device; null for no limit.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal long? MemoryMax { get; init; }

        /// <summary>The parameters that get no gradients in this task, to save memory; null for none.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<string>? Frozen { get; init; }

        /// <summary>The learning rate.</summary>
        public required double LearningRate { get; init; }

        /// <summary>The momentum of SGD.</summary>
        public double Momentum { get; init; }

        /// <summary>The L2 penalty.</summary>
        public double WeightDecay { get; init; }

        /// <summary>The optimiser: sgd or adam.</summary>
        public required LocalOptimizer Optimizer { get; init; }

        /// <summary>The decay rate of Adam's first moment.</summary>
        public double Beta1 { get; init; }

        /// <summary>The decay rate of Adam's second moment.</summary>
        public double Beta2 { get; init; }

        /// <summary>The constant added to Adam's denominator.</summary>
        public double Epsilon { get; init; }

        /// <summary>The maximum number of steps; 0 sets no limit.</summary>
        public int StepsMax { get; init; }

        /// <summary>Whether <see cref="StepsMax"/> stands for a simulated time limit, which a trainer may ignore.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsCutShort { get; init; }

        /// <summary>Whether a further loop over the batches continues the task. Otherwise it starts again, as in 0.6.0.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool ContinuesLoops { get; init; }

        /// <summary>The maximum number of batches in each loop over the task's batches; null for no limit.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public int? BatchesMax { get; init; }

        /// <summary>The indices of the trainer's own examples that it must not train on; null for none.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<int>? HeldOut { get; init; }

        /// <summary>Whether the changes of an adaptive optimiser are to be weighted by the size of their gradients.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Reweights { get; init; }

        /// <summary>
        /// Whether the running statistics of batch normalisation stay as they are, and normalise the batch of every second step.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool FreezesStatistics { get; init; }

        /// <summary>Whether the trainer should return the mean gradient instead of taking steps and returning a model.</summary>
        public bool GradientOnly { get; init; }

        /// <summary>The weight of each class in the loss; null for equal weights.</summary>
        public IReadOnlyList<float>? ClassWeights { get; init; }

        /// <summary>The coefficient mu of the proximal term mu/2 |w - anchor|^2 that is added to the loss.</summary>
        public double Proximal { get; init; }

        /// <summary>
        /// Whether the anchor vector of the proximal term is sent after the model. If not, the model itself is the anchor.
        /// </summary>
        public bool HasAnchor { get; init; }

        /// <inheritdoc cref="LocalObjective.DistilledClasses"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<int>? DistilledClasses { get; init; }

        /// <summary>Whether a correction vector is sent after the model. The correction is added to every gradient.</summary>
        public bool HasCorrection { get; init; }

        /// <summary>The settings of example-level privacy; null if it is not used.</summary>
        public ExamplePrivacy? ExamplePrivacy { get; init; }

        /// <summary>
        /// If <see cref="ExamplePrivacy"/> is set, 32 secret bytes from which this task's batch sampling and noise are derived.
        /// </summary>
        public byte[]? Secret { get; init; }

        /// <summary>The training settings, converted to the type that the dense-model trainer uses.</summary>
        [JsonIgnore]
        public LocalTraining Local => new()
        {
            Epochs = Epochs, BatchSize = BatchSize, LearningRate = LearningRate, Momentum = Momentum, WeightDecay = WeightDecay, Optimizer = Optimizer, AdamBeta1 = Beta1, AdamBeta2 = Beta2,
            AdamEpsilon = Epsilon, StepsMax = StepsMax, GradientOnly = GradientOnly, ExamplePrivacy = ExamplePrivacy,
        };
    }

    /// <summary>The progress of a task.</summary>
    public sealed record Progress(int Steps);

    /// <summary>The result of a task. The trained model or the gradient is sent after this message.</summary>
    /// <param name="Examples">The number of examples that were trained on.</param>
    /// <param name="Steps">The number of steps taken.</param>
    /// <param name="Loss">The mean training loss; null if the trainer does not know it.</param>
    public sealed record Trained(long Examples, int Steps, double? Loss)
    {
        /// <summary>The named metrics that were computed during training; null for none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>The reason why a metric was dropped; null if no metric was dropped.</summary>
        public string? Problem { get; init; }

        /// <summary>
        /// Whether the process can be discarded or reused, because it holds no state that the site's next task needs.
        /// </summary>
        public bool IsStateless { get; init; }

        /// <summary>Whether the user's loop has chosen its own batches, which may include <see cref="Train.HeldOut"/>.</summary>
        public bool IgnoresHeldOut { get; init; }

        /// <summary>Whether the user's loop has neither taken the task's batches nor read their size.</summary>
        public bool IgnoresBatchSize { get; init; }

        /// <summary>Whether <see cref="Train.Reweights"/> has found an adaptive optimiser for most of the weights.</summary>
        public bool IsAdaptive { get; init; }

        /// <summary>The number of batches that later loops got after the task had been cut short: one for each loop.</summary>
        public int LateBatches { get; init; }

        /// <summary>The number of examples in the largest batch, if the user's own loader made batches; otherwise 0.</summary>
        public int LargestBatch { get; init; }

        /// <summary>Whether a stop frame cut training short; null if the trainer does not report this.</summary>
        public bool? Stopped { get; init; }

        /// <summary>
        /// If training was stopped early, the estimated time for the remaining work, in seconds; null if unknown.
        /// </summary>
        public double? SecondsLeft { get; init; }

        /// <summary>
        /// Maps the name of each tensor that the trainer stores in 16 bits to its type, BF16 or F16; null if there are none.
        /// </summary>
        public IReadOnlyDictionary<string, string>? Rounded { get; init; }

        /// <summary>The names of the module's values that no file holds, and that may differ in a fresh module.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal IReadOnlyList<string>? Unsaved { get; init; }
    }

    /// <summary>A request to evaluate a model. The model is sent after this message.</summary>
    public sealed record Evaluate
    {
        /// <summary>
        /// The <see cref="Examples.Set"/> number of the examples; 0 for examples that the trainer loads itself.
        /// </summary>
        public required int Set { get; init; }

        /// <summary>The zero-based index of the site; -1 for all sites.</summary>
        public required int Centre { get; init; }

        /// <summary>The name of the site; null if it is not given.</summary>
        public string? Site { get; init; }

        /// <summary>Whether to evaluate on the training examples that the trainer loaded, instead of its test examples.</summary>
        public bool IsTraining { get; init; }

        /// <summary>Whether to also return the predictions for all examples.</summary>
        public bool WantsAnswers { get; init; }

        /// <summary>Whether other scores than the loss will be ignored.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool WantsOnlyLoss { get; init; }

        /// <summary>The largest number of examples to pass through the model at once; 0 leaves it to the trainer.</summary>
        public int BatchSize { get; init; }

        /// <summary>The indices of the trainer's own training examples to evaluate on; null for all examples.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<int>? Rows { get; init; }

        /// <summary>
        /// Whether to describe the trainer's own training examples instead of evaluating. The answer has their number, which is
        /// 0 if they cannot be validated on, the number of classes if it is known, and each example's label if it is a number.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool WantsLabels { get; init; }

        /// <summary>
        /// Whether to measure the statistics of batch normalisation on the examples instead of evaluating. The answer has the
        /// values of each tensor named running_mean or running_var, in the order of the vector.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool WantsStatistics { get; init; }

        /// <summary>
        /// If set, the answer's numbers are each example's inputs of the linear layer whose weights have this name. There are
        /// none unless that is the network's last linear layer, and shares its weights with no other.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? WantsInputsOf { get; init; }

        /// <summary>Whether to evaluate a fresh module that has only what a file of this model would hold.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        internal bool IsFresh { get; init; }

        /// <summary>The path of a model file for the fresh module to load; null if there is none yet.</summary>
        [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        internal string? File { get; init; }

        /// <summary>Whether the run continues if the evaluation fails. The trainer is not told.</summary>
        internal bool IsOptional { get; init; }
    }

    /// <summary>
    /// The result of an evaluation. If predictions were requested, one row per example follows. Each row has the true class and
    /// the probability of each class, or the true targets and the predicted values.
    /// </summary>
    public sealed record Evaluated
    {
        /// <summary>The number of examples.</summary>
        public required long Examples { get; init; }

        /// <summary>The mean loss; null if it is not finite.</summary>
        public double? Loss { get; init; }

        /// <summary>The fraction of correct predictions; null for regression.</summary>
        public double? Accuracy { get; init; }

        /// <summary>The number of classes in the predictions; 0 for regression.</summary>
        public int Classes { get; init; }

        /// <summary>The named metrics, including loss and accuracy if they are known; null if the trainer has none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>The reason why a metric was dropped; null if no metric was dropped.</summary>
        public string? Problem { get; init; }

        /// <summary>
        /// Whether a custom function in the script performed the evaluation, in which case the loss is not necessarily a
        /// squared error.
        /// </summary>
        public bool IsCustom { get; init; }

        /// <inheritdoc cref="Evaluation.IsCountAssumed"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsCountAssumed { get; init; }
    }

    /// <summary>Asks the trainer to fork.</summary>
    /// <param name="Files">The new process's standard input, output and error.</param>
    /// <param name="Released">The ids of previously forked processes that may now be reaped.</param>
    public sealed record Fork(IReadOnlyList<string> Files, IReadOnlyList<int> Released);

    /// <summary>The process id of the forked process.</summary>
    public sealed record Forked(int Id);

    /// <summary>Ends a task early.</summary>
    /// <param name="Keep">True to return the work done so far as the result; false to discard it.</param>
    public sealed record Stop(bool Keep);

    /// <summary>The reason why a request failed.</summary>
    public sealed record Failed(string Reason)
    {
        /// <summary>The value of <see cref="Lacks"/> after a failed allocation.</summary>
        internal const string Memory = "memory";

        /// <summary>Whether the reason contains no data, so that it may leave the site.</summary>
        [JsonPropertyName("is_tellable")]
        public bool IsShareable { get; init; }

        /// <summary>
        /// Whether the script had read its settings or arguments before it failed. This applies only to a trial start, which
        /// tests the script before there is a run.
        /// </summary>
        public bool NeedsSettings { get; init; }

        /// <summary>Whether the system has denied the access to a file or folder.</summary>
        public bool IsDenied { get; init; }

        /// <inheritdoc cref="SandboxLack.Name"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Lacks { get; init; }
    }
}
