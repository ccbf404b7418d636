using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Receipts;
using FedActors.Core.Records;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Wire;

/// <summary>One message of each kind, with every optional field set where there is one; golden files hold their text.</summary>
internal static class WireSamples
{
    private static readonly UpdateBound Bound = new() { Usual = -3.5, Rows = 256, Shrinks = true, IsExcluded = true };

    public static readonly Sha256Digest Model = Sha256Digest.Of("model"u8);

    public static readonly Sha256Digest Body = Sha256Digest.Of("body"u8);

    public static readonly TaskKey Key = SecureSamples.Key;

    public static readonly ReceiptSeal Seal = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"), Model, "certificate"u8.ToArray(), "signature"u8.ToArray());

    public static readonly CountersignedReceipt Receipt = new(
        new SignedReceipt(Seal.ReceiptOf("mnist-1", Key, new ClientId(7), new UpdateNote(Body, 6000, 600, null, null, null)), Seal),
        Sha256Digest.Of("record"u8), new RoundNumber(12), Sha256Digest.Of("root"u8), 1, 3, [Model, Body], "certificate"u8.ToArray(), "signature"u8.ToArray());

    public static readonly IReadOnlyDictionary<string, WireMessage> All = new Dictionary<string, WireMessage>
    {
        ["open"] = new WireMessage.Open([10], new Guid("00112233-4455-6677-8899-aabbccddeeff"), "FedActors 0.10.0"),
        ["hello"] = FromNode(new AggregatorMessage.Hello(
            6000, Key, new Capabilities(8, 17_179_869_184, ["managed"], [2500, 3500], 12_500_000, 6_250_000.5))),
        ["goodbye"] = FromNode(new AggregatorMessage.Goodbye()),
        ["task-accepted"] = FromNode(new AggregatorMessage.TaskAccepted(Key)),
        ["task-declined"] = FromNode(new AggregatorMessage.TaskDeclined(Key, "the training data is not readable: \"train.idx\" is missing")),
        ["update-ready"] = new WireMessage.FromNode(new AggregatorMessage.UpdateReady(Key, new UpdateNote(Body, 6000, 600, 0.34375, 0.5, 0.875)), new EnclosedBody("body"u8.ToArray())),
        ["welcome"] = new WireMessage.Welcome(new WelcomeTerms
        {
            Version = 1,
            Client = new ClientId(7),
            Incarnation = new Incarnation(3),
            Epoch = new Epoch(5),
            RunId = "mnist-1",
            Tensors = [new WireTensor("layers.0.weight", [200, 784]), new WireTensor("layers.0.bias", [200])],
            Seeds = ["https://seed-1.example:7443", "https://seed-2.example:7443"],
            HeartbeatMilliseconds = 1000,
            UploadBytesMax = 1_073_741_824,
            ChunkBytesMax = 8_388_608,
            UpdateDtype = "float32",
            EnclosedBytesMax = 16_384,
        }),
        ["refused"] = new WireMessage.Refused(new Refusal(
            Reasons.NotLeader, "this seed follows; seed-2 leads", Retryable: true, "https://seed-2.example:7443", 50)),
        ["train-task"] = new WireMessage.FromSeed(new ClientMessage.TrainTask(
            Key,
            Model,
            18_446_744_073_709_551_615,
            new LocalTraining { Epochs = 5, BatchSize = 10, LearningRate = 0.1, Momentum = 0.9, StepsMax = 100, EvaluateFirst = true, Compression = new UpdateCompression { Values = ValueCode.Float16 }, ClipNorm = 1.5 },
            TimeSpan.FromSeconds(30),
            TimeSpan.FromSeconds(20),
            SecureSamples.Masked), new EnclosedBody("model"u8.ToArray())),
        ["answer"] = FromSeed(new ClientMessage.Answer(Key, UpdateAnswer.RefusedInvalid, "value 17 is NaN; every value must be finite")),
        ["cancel"] = FromSeed(new ClientMessage.Cancel(Key)),
        ["round-committed"] = FromSeed(new ClientMessage.RoundCommitted(new RoundNumber(12))),
        ["receipt"] = FromSeed(new ClientMessage.Receipted(Receipt)),
        ["countersigned"] = new WireMessage.Countersigned(ShortReceipt.Of(Receipt, [])),
        ["run-ended"] = FromSeed(new ClientMessage.RunEnded("all 100 rounds are committed")),
        ["superseded"] = FromSeed(new ClientMessage.Superseded(new Incarnation(4))),
    }.Concat(SecureSamples.All).ToDictionary();

    /// <summary>Messages with fields that their kind's sample lacks, by golden file name.</summary>
    public static IReadOnlyDictionary<string, WireMessage> Variants { get; } = new Dictionary<string, WireMessage>
    {
        ["hello.region"] = FromNode(new AggregatorMessage.Hello(60_000, null) { Region = new RegionSize(12, 9000, 60_000) }),
        ["round-committed.chained"] = FromSeed(new ClientMessage.RoundCommitted(new RoundNumber(12), Model, Sha256Digest.Of("record"u8), Sha256Digest.Of("previous"u8))),
        ["train-task.model"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining { BatchSize = 64, SendsModel = true }, TimeSpan.FromSeconds(30))),
        ["train-task.after"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30))
        {
            After = new RecordLink(Sha256Digest.Of("previous"u8), Sha256Digest.Of("body"u8)),
        }),
        ["train-task.traced"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30))
        {
            Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
        }),
        ["train-task.region"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30))
        {
            Region = new RegionOrder(FixedPointScale.For(1024, 9000, 100_000), 60_000, 60_000),
        }),
        ["train-task.query"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30))
        {
            Query = new Core.Queries.QueryTask(180, 1801, IsMasked: true, Keys: Model) { Purpose = "glm: iteration 3" },
        }),
        ["train-task.sgd"] = Private(new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1.1, Delta = 1e-6 }),
        ["train-task.ftrl"] = Private(
            new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 6, Delta = 1e-6, Mechanism = ExampleMechanism.Ftrl, RestartEpochs = 2 }),
        ["train-task.strategy"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { Strategy = new StrategyTerms("fednova", [new StrategySetting("mu", 0.5)]) }, TimeSpan.FromSeconds(30))),
        ["train-task.weights"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { ClassWeights = new ClassWeights([1, 24.5]) }, TimeSpan.FromSeconds(30))),
        ["train-task.compressed"] = Compressed(new UpdateCompression { Values = ValueCode.Int4, TopShare = 0.05, ErrorFeedback = true, BlockSize = 128 }),
        ["train-task.paillier"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { ClipNorm = 1, TellWithinClip = true }, TimeSpan.FromSeconds(30), Masked: SecureSamples.EncryptedTask)),
        ["train-task.kept"] = FromSeed(new ClientMessage.TrainTask(
            Key with { Attempt = 0 }, Model, 7, new LocalTraining { ClipNorm = 1 }, TimeSpan.FromSeconds(30), IsKept: true)),
        ["update-ready.region"] = FromNode(new AggregatorMessage.UpdateReady(Key, new UpdateNote(Body, 60_000, 6000, 0.34375, null, null) { Region = new RegionShare(12, 60_000) })),
        ["train-task.hand-in"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { ClipNorm = 1 }, TimeSpan.FromSeconds(30), Masked: SecureSamples.Masked, Deferred: new DeferredUpdate(new RoundNumber(9), Model, 500))),
    }.Concat(SecureSamples.Encrypted).ToDictionary();

    /// <summary>Messages with all remaining optional fields.</summary>
    public static IReadOnlyDictionary<string, WireMessage> Full { get; } = new Dictionary<string, WireMessage>
    {
        ["open.full"] = new WireMessage.Open([1, 4], Seal.Nonce, "FedActors 0.1.0", ["akka-1"]),
        ["welcome.full"] = new WireMessage.Welcome(((WireMessage.Welcome)All["welcome"]).Terms with { Channel = "akka-1", Rest = Model, Design = "softmax", Description = Model, UpdateDtype = "float16" }),
        ["update-ready.full"] = FromNode(new AggregatorMessage.UpdateReady(
            Key, new UpdateNote(Body, 6000, 600, 0.25, null, null, WithinClip: true, Seal, new SiteScore(ModelMeasure.F1, 0.5)))),
        ["update-ready.tagged"] = FromNode(new AggregatorMessage.UpdateReady(
            Key, new UpdateNote(Body, 6000, 600, null, null, null) { InputTag = SecureSamples.Filled(96, 4) })),
        ["task-declined.spent"] = FromNode(
            new AggregatorMessage.TaskDeclined(Key, "spent") { IsSpent = true, OpenedSums = SecureSamples.Opened.ToBytes() }),
        ["sign-survivors.tagged"] = SecureSamples.FromSeed(
            new SecAggAsk.Sign(new SurvivorList(SecureSamples.Context, [1]) { Tags = [SecureSamples.Filled(96, 4)] })),
        ["train-task.repeats"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(60),
            Masked: new MaskedTask(SecureSamples.Masked.Setting with { Repeats = SecureSamples.Opened }, null))),
        ["welcome.streams"] = new WireMessage.Welcome(((WireMessage.Welcome)All["welcome"]).Terms with { StreamsUpdates = true }),
        ["update-ready.early"] = (WireMessage.FromNode)All["update-ready"] with { IsEarly = true },
        ["train-task.full"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7,
            new LocalTraining
            {
                Optimizer = LocalOptimizer.Adam,
                Measure = ModelMeasure.MeanAbsoluteError,
                Strategy = new StrategyTerms("fedbn", [new StrategySetting("tensors", 0) { Patterns = "*.norm.* head" }]),
                Compression = new UpdateCompression { Values = ValueCode.Bfloat16, TopShare = 0.25 },
                TellWithinClip = true,
            },
            TimeSpan.FromMilliseconds(1.5), Terms: new RunTerms("mnist-1", 10, 8, new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Distributed, 1.5, 1.1, 8, 1e-5, 1000), ReceiptDemand.Required),
            LastCounted: new RoundNumber(9))),
        ["train-task.numbers"] = FromSeed(new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30))
        {
            Region = new RegionOrder(FixedPointScale.For(1024, 9000, 100_000).WithNumbers(2, 16), 60_000, 60_000),
        }),
        ["countersigned.full"] = new WireMessage.Countersigned(ShortReceipt.Of(Receipt, [1, 2, 3])),
        ["share-secrets.letter"] = SecureSamples.FromSeed(new SecAggAsk.Share(new NeighbourKeys(SecureSamples.Context, []), []), new AttachmentNote(Model, 9)),
        ["sign-survivors.letter"] = SecureSamples.FromSeed(new SecAggAsk.Sign(new SurvivorList(SecureSamples.Context, [])), new AttachmentNote(Model, 9)),
        ["reveal-shares.letter"] = SecureSamples.FromSeed(new SecAggAsk.Reveal(new UnmaskRequest(SecureSamples.Context, [1], [], [])), new AttachmentNote(Model, 9)),
        ["hello.paced"] = FromNode(
            new AggregatorMessage.Hello(600, Key, new Capabilities(2, 1024, ["managed"])
                { UploadsMin = 3, RefusesChangedSites = true, PermitsChangedSites = true })
            {
                IsTransferring = true,
            }),
        ["train-task.paced"] = FromSeed(
            new ClientMessage.TrainTask(Key, Model, 7, new LocalTraining(), TimeSpan.FromSeconds(30)) { StepsExpected = 40 }),
        ["train-task.automatic"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { Automatic = new(true, true) { GradientStep = 0.1, Bound = Bound } },
            TimeSpan.FromSeconds(30))),
        ["train-task.protection"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new LocalTraining { Automatic = new(true, true) { Protection = new(3) { Classes = [2], Share = 0.5 } } },
            TimeSpan.FromSeconds(30))),
        ["train-task.own-code"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new() { Automatic = new(true, false) { MayReweight = true, MustReweight = true, BatchesMax = 32 } },
            TimeSpan.FromSeconds(30))),
        ["hello.classes"] = FromNode(
            new AggregatorMessage.Hello(600, null, new Capabilities(2, 1024, ["managed"]) { Classes = [0, 2] })),
        ["hello.code"] = FromNode(
            new AggregatorMessage.Hello(600, null, new Capabilities(2, 1024, ["script"]) { Code = "0a0a9b20dc56" })),
        ["train-task.metrics"] = FromSeed(new ClientMessage.TrainTask(
            new TaskKey(SecureSamples.Masked.Setting.Round, SecureSamples.Masked.Setting.Attempt, 1), SecureSamples.Masked.Setting.Model, 7,
            new LocalTraining { WantsMetrics = true }, TimeSpan.FromSeconds(30),
            Masked: SecureSamples.Masked with { Setting = SecureSamples.Masked.Setting with { MetricSlots = 64 } })),
        ["update-ready.metrics"] = FromNode(new AggregatorMessage.UpdateReady(Key, new UpdateNote(Body, 6000, 600, null, null, null)
        {
            Metrics = [new NamedMetric("größe/mm", MetricKind.RootMean, 12.5, 50) { IsOfTraining = true }], HasMetricProblem = true,
            Check = new UpdateCheck { Size = -2.25, IsUnbounded = true, IsFaulty = true },
        })),
        ["update-ready.limit"] = FromNode(new AggregatorMessage.UpdateReady(Key, new UpdateNote(Body, 6000, 600, null, null, null)
        {
            Limit = new MemoryLimit { BatchMax = 8, IsStated = true, Layers = 2 },
        })),
        ["train-task.sums"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7,
            new() { Automatic = new(true, false) { Sums = new("head", 0.5) { OnlyValidates = true }, RepeatsModel = true } },
            TimeSpan.FromSeconds(30))),
        ["update-ready.sums"] = FromNode(
            new AggregatorMessage.UpdateReady(
                Key, new UpdateNote(Body, 6000, 0, null, null, null) { HoldsSums = true, IsAdaptive = true })),
        ["hello.sums"] = FromNode(new AggregatorMessage.Hello(
            600, null, new Capabilities(2, 1024, ["process"]) { SendsClassSums = true, HasApprovedEpochs = true })),
        ["task-declined.memory"] = FromNode(new AggregatorMessage.TaskDeclined(Key, "no room") { LacksMemory = true }),
        ["task-declined.examples"] = FromNode(new AggregatorMessage.TaskDeclined(Key, "no rows") { LacksExamples = true }),
        ["task-declined.excess"] = FromNode(new AggregatorMessage.TaskDeclined(Key, "too large") { Excess = 2 }),
        ["train-task.instruction"] = FromSeed(new ClientMessage.TrainTask(
            Key, Model, 7, new() { Instruction = "{}" }, TimeSpan.FromSeconds(60))),
        ["welcome.roles"] = new WireMessage.Welcome(((WireMessage.Welcome)All["welcome"]).Terms with
        {
            Kept = Model, Tensors = [new WireTensor("norm.running_var", [8]) { IsBuffer = true }],
        }),
    };

    /// <summary>JSON options with the same escaping as the protocol.</summary>
    public static JsonSerializerOptions Relaxed { get; } = new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static WireMessage FromNode(AggregatorMessage message) => new WireMessage.FromNode(message);

    public static WireMessage FromSeed(ClientMessage message) => new WireMessage.FromSeed(message);

    public static WireSide SideOf(WireMessage message) =>
        message is WireMessage.Open or WireMessage.FromNode or WireMessage.FollowUpAnswer ? WireSide.Node : WireSide.Seed;

    public static byte[] Write(WireMessage message)
    {
        var buffer = new System.Buffers.ArrayBufferWriter<byte>();
        WireCodec.Write(message, buffer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Asserts deep equality. Records compare lists by reference, so lists are compared separately.</summary>
    public static void AssertSame(WireMessage expected, WireMessage actual)
    {
        switch (expected, actual)
        {
            case (WireMessage.Open a, WireMessage.Open b):
                Assert.Equal(a.Versions, b.Versions);
                Assert.Equal((a.Boot, a.Software), (b.Boot, b.Software));
                break;
            case (WireMessage.FromNode { Message: AggregatorMessage.Hello { Capabilities: { } a } first },
                WireMessage.FromNode { Message: AggregatorMessage.Hello { Capabilities: { } b } second }):
                Assert.Equal(a.Trainers, b.Trainers);
                Assert.Equal(a.ExamplesPerClass, b.ExamplesPerClass);
                Assert.Equal(a with { Trainers = b.Trainers, ExamplesPerClass = b.ExamplesPerClass }, b);
                Assert.Equal(first with { Capabilities = b }, second);
                break;
            case (WireMessage.FromNode { Message: AggregatorMessage.UpdateReady { Note.Metrics: { } a } first },
                WireMessage.FromNode { Message: AggregatorMessage.UpdateReady { Note.Metrics: { } b } second }):
                Assert.Equal(a, b);
                Assert.Equal(first with { Note = first.Note with { Metrics = b } }, second);
                break;
            case (WireMessage.Welcome a, WireMessage.Welcome b):
                Assert.Equal(a.Terms.Seeds, b.Terms.Seeds);
                Assert.Equal(a.Terms.Tensors.Select(tensor => tensor.Name), b.Terms.Tensors.Select(tensor => tensor.Name));
                Assert.Equal(a.Terms.Tensors.Select(tensor => tensor.Dimensions), b.Terms.Tensors.Select(tensor => tensor.Dimensions));
                Assert.Equal(a.Terms with { Seeds = b.Terms.Seeds, Tensors = b.Terms.Tensors }, b.Terms);
                break;
            case (WireMessage.FromSeed { Message: ClientMessage.Receipted a }, WireMessage.FromSeed { Message: ClientMessage.Receipted b }):
                Assert.Equal(ReceiptJson.Write(a.Receipt), ReceiptJson.Write(b.Receipt));
                break;
            case (WireMessage.Countersigned { Receipt: var a }, WireMessage.Countersigned { Receipt: var b }):
                Assert.Equal(ReceiptJson.Write(a.Complete(Receipt.Signed, a.Certificate)), ReceiptJson.Write(b.Complete(Receipt.Signed, b.Certificate)));
                Assert.Equal(a.Nonce, b.Nonce);
                break;
            case (WireMessage.FromNode { Message: AggregatorMessage.Secured a }, WireMessage.FromNode { Message: AggregatorMessage.Secured b }):
                Assert.Equal(a.Key, b.Key);
                Assert.Equal(SecureSamples.Words(a.Reply), SecureSamples.Words(b.Reply));
                break;
            case (WireMessage.FromSeed { Message: ClientMessage.Secure a } first, WireMessage.FromSeed { Message: ClientMessage.Secure b } second):
                Assert.Equal((a.Key, first.Letter), (b.Key, second.Letter));
                Assert.Equal(SecureSamples.Words(a.Ask), SecureSamples.Words(b.Ask));
                break;
            default:
                Assert.Equal(expected, actual);
                break;
        }
    }

    private static WireMessage Compressed(UpdateCompression compression) => FromSeed(new ClientMessage.TrainTask(
        Key, Model, 7, new LocalTraining { Compression = compression }, TimeSpan.FromSeconds(30)));

    private static WireMessage Private(ExamplePrivacy privacy) => FromSeed(new ClientMessage.TrainTask(
        Key, Model, 7, new LocalTraining { BatchSize = 64, ExamplePrivacy = privacy }, TimeSpan.FromSeconds(30)));
}
