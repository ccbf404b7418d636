namespace FedActors.Network.Wire;

/// <summary>
/// The binary form of a round's messages: task, update, acknowledgement, follow-ups and commit. What changes in every round
/// has a fixed place, and the body follows unencoded. The other fields are JSON, written and parsed only when they change.
/// Decoding any input yields either a message or a <see cref="WireException"/>. Thread-safe.
/// </summary>
internal sealed class RoundFrames
{
    // Neither JSON nor a frame of the cluster channel begins with these bytes.
    private const byte TaskKind = 0x81, UpdateKind = 0x82, CountedKind = 0x83, CommitKind = 0x84;
    private const byte FollowUpKind = 0x85, FollowUpAnswerKind = 0x86;

    private static readonly TaskKey AnyKey = new(new RoundNumber(1), 0, 0);

    private volatile Remainder? _written, _read;

    public static bool Begins(ReadOnlySpan<byte> frame) => frame is [>= 0x80, ..];

    /// <param name="binary">The encoder of a session that reads binary frames; null for an older session.</param>
    public static void Write(WireMessage message, IBufferWriter<byte> destination, RoundFrames? binary)
    {
        if (binary is null)
        {
            WireCodec.Write(message, destination);
        }
        else
        {
            binary.Write(message, destination);
        }
    }

    /// <summary>Writes a message in binary if it has that form, and otherwise as JSON.</summary>
    /// <exception cref="WireException">The message cannot be encoded.</exception>
    public void Write(WireMessage message, IBufferWriter<byte> destination)
    {
        var frame = new FrameWriter(destination);
        switch (message)
        {
            case WireMessage.FollowUp(var key, var number, var query):
                frame.Byte(FollowUpKind).Key(key).Number(number).Block(query.Span);
                break;
            case WireMessage.FollowUpAnswer(var key, var number, var values):
                frame.Byte(FollowUpAnswerKind).Key(key).Number(number).Block(values.Span);
                break;
            case WireMessage.FromSeed { Message: ClientMessage.TrainTask task } seed:
                WriteTask(TrainTaskFrame.Of(task, null), frame.Byte(TaskKind)).Body(seed.Enclosed);
                break;
            case WireMessage.FromNode { Message: AggregatorMessage.UpdateReady(var key, var note), IsEarly: false } node:
                frame.Byte(UpdateKind).Key(key).Digest(note.Body)
                    .Block(JsonOf(new UpdateReadyFrame(AnyKey, note with { Body = default }, null))).Body(node.Enclosed);
                break;
            case WireMessage.FromSeed { Message: ClientMessage.Answer(var key, UpdateAnswer.Counted, null) }:
                frame.Byte(CountedKind).Key(key);
                break;
            case WireMessage.FromSeed { Message: ClientMessage.RoundCommitted(var round, { } model, { } record, { } previous) }:
                frame.Byte(CommitKind).Number(round.Value).Digest(model).Digest(record).Digest(previous);
                break;
            default:
                WireCodec.Write(message, destination);
                break;
        }
    }

    /// <summary>Reads a binary frame. An update or answer refers to <paramref name="bytes"/>, and is not copied.</summary>
    public WireMessage Read(ReadOnlyMemory<byte> bytes, WireSide from)
    {
        var frame = new FrameReader(bytes);
        WireMessage message = (frame.Byte(), from) switch
        {
            (TaskKind, WireSide.Seed) => ReadTask(frame),
            (UpdateKind, WireSide.Node) => ReadUpdate(frame),
            (CountedKind, WireSide.Seed) => new WireMessage.FromSeed(new ClientMessage.Answer(frame.Key(), UpdateAnswer.Counted)),
            (CommitKind, WireSide.Seed) => new WireMessage.FromSeed(new ClientMessage.RoundCommitted(
                new RoundNumber(frame.Count("round")), frame.Digest(), frame.Digest(), frame.Digest())),
            (FollowUpKind, WireSide.Seed) => new WireMessage.FollowUp(
                frame.Key(), FollowUpNumber(frame), frame.Block(FollowUpMachine.QueryBytesMax).ToArray()),
            (FollowUpAnswerKind, WireSide.Node) => new WireMessage.FollowUpAnswer(
                frame.Key(), FollowUpNumber(frame), frame.Block(ServerLimits.MemoryAnswerBytesMax)),
            var (kind, _) => throw new WireException(Reasons.UnknownType, $"the peer may not send a frame of kind {kind}."),
        };
        frame.RequireEnd();
        return message;
    }

    private static int FollowUpNumber(FrameReader frame) => frame.Count("number", 1, FollowUpMachine.NumberMax);

    private FrameWriter WriteTask(TrainTaskFrame task, FrameWriter frame)
    {
        frame.Key(task.Task).Digest(task.Model).Number(task.TimeLeftMs).Block(JsonOf(task with
        {
            Task = AnyKey,
            Model = default,
            TimeLeftMs = 0,
            After = task.After is null ? null : new RecordLink(default, default),
            Query = task.Query is null ? null : task.Query with { QueryLength = 1, AnswerLength = 1 },
        }));
        frame = task.After is { } link ? frame.Digest(link.Previous).Digest(link.Body) : frame;
        return task.Query is { } query ? frame.Number(query.QueryLength).Number(query.AnswerLength) : frame;
    }

    private WireMessage ReadTask(FrameReader frame)
    {
        (TaskKey key, Sha256Digest model) = (frame.Key(), frame.Digest());
        long timeLeft = frame.Number("timeLeftMs", 0, TrainTaskFrame.TimeMax);
        TrainTaskFrame task = Parse<TrainTaskFrame>(frame, "train-task");
        return (task with
        {
            Task = key,
            Model = model,
            TimeLeftMs = timeLeft,
            After = task.After is null ? null : new RecordLink(frame.Digest(), frame.Digest()),
            Query = task.Query is null ? null : task.Query with
            {
                QueryLength = frame.Count("queryLength", 1, QueryTerms.QueryLengthMax),
                AnswerLength = frame.Count("answerLength", 1, QueryTerms.AnswerLengthMax),
            },
            Enclosed = frame.Block(EnclosedBody.BytesMax) is { IsEmpty: false } body ? new EnclosedBody(body.ToArray()) : null,
        }).ToMessage();
    }

    private WireMessage.FromNode ReadUpdate(FrameReader frame)
    {
        (TaskKey key, Sha256Digest digest) = (frame.Key(), frame.Digest());
        UpdateNote note = Parse<UpdateReadyFrame>(frame, "update-ready").Note with { Body = digest };
        ReadOnlyMemory<byte> body = frame.Block(ServerLimits.MemoryAnswerBytesMax);
        return new(new AggregatorMessage.UpdateReady(key, note), body.IsEmpty ? null : new EnclosedBody(body));
    }

    private byte[] JsonOf(object fields)
    {
        if (_written is not { } last || !last.Fields.Equals(fields))
        {
            var json = new ArrayBufferWriter<byte>();
            WireCodec.WriteRecord(fields, json);
            _written = last = new Remainder(fields, json.WrittenSpan.ToArray());
        }

        return last.Json;
    }

    private T Parse<T>(FrameReader frame, string what)
        where T : class
    {
        ReadOnlySpan<byte> json = frame.Block(WireLimits.MessageBytesMax).Span;
        if (_read is not { Fields: T } last || !json.SequenceEqual(last.Json))
        {
            _read = last = new Remainder(WireJson.Read<T>(json, what), json.ToArray());
        }

        return (T)last.Fields;
    }

    private sealed record Remainder(object Fields, byte[] Json);
}
