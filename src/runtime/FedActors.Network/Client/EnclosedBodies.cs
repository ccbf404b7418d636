using System.Diagnostics;

namespace FedActors.Network.Client;

/// <summary>
/// A node's handling of small payloads that are sent inline in messages: the model in a task, and the current update, which is
/// kept until the aggregator answers. Thread-safe.
/// </summary>
internal sealed class EnclosedBodies
{
    private readonly Lock _lock = new();
    private (TaskKey Key, Sha256Digest Digest, EnclosedBody Body)? _update;
    private TaskKey? _missed;
    private (TaskKey Key, long Bytes, long Began)? _sent;
    private InlineAllowance _allowance;

    /// <summary>
    /// Parses the model sent inline with a task. Returns null if the inline payload is not the task's model; the model must
    /// then be downloaded.
    /// </summary>
    public static ModelVector? Read(ClientMessage.TrainTask task, EnclosedBody enclosed, ModelShape? shape)
    {
        if (Sha256Digest.Of(enclosed.File.Span) != task.Model)
        {
            return null;
        }

        if (shape is not null && shape.Dimension == task.Query?.QueryLength && shape.Dimension * sizeof(float) is var bytes
            && bytes < enclosed.Length)
        {
            // A query is a single tensor, which ends its file.
            return new ModelVector(shape, MemoryMarshal.Cast<byte, float>(enclosed.File.Span[^bytes..]).ToArray());
        }

        if (shape is not null && SafetensorsWriter.ReadBack(enclosed.File.Span, shape) is { } usual)
        {
            return usual;
        }

        try
        {
            var intake = new SafetensorsIntake(enclosed.File.Length, shape, $"model {task.Model.Short}");
            intake.Add(enclosed.File.Span);
            return intake.IsComplete ? intake.Model : null;
        }
        catch (MalformedInputException)
        {
            // Fall back to downloading the model file. The download reports any error to the waiting task.
            return null;
        }
    }

    /// <summary>Stores an update so that it is sent inline with the message that offers it to the aggregator.</summary>
    /// <returns>
    /// False if the update is too large, or if an earlier inline copy did not reach the seed node. The update must then be
    /// uploaded separately.
    /// </returns>
    public bool TryKeep(TaskKey key, LocalUpdate.Ready update, Func<LocalUpdate.Ready, IUpdateFile?> encode, WelcomeTerms terms)
    {
        lock (_lock)
        {
            long answerMax = Math.Min(Math.Min(terms.AnswerBytesMax, ServerLimits.MemoryAnswerBytesMax), _allowance.Bytes);
            long bytesMax = Math.Max(Math.Min(terms.EnclosedBytesMax, EnclosedBody.BytesMax), answerMax);
            // A retry may resume an upload, so the time counts from the round's first try.
            _sent = (key, update.BodyBytes, _sent?.Key.Round == key.Round ? _sent.Value.Began : Stopwatch.GetTimestamp());
            _update = _missed != key && update.BodyBytes <= bytesMax && encode(update) is { } file && file.Length <= bytesMax
                ? (key, update.Note.Body, new EnclosedBody(file))
                : null;
            return _update is not null;
        }
    }

    /// <summary>Begins a session. Its seed node may be older, and a large frame may have ended the last session.</summary>
    public void Reconnect()
    {
        lock (_lock)
        {
            _allowance = default;
            _update = _update?.Body.Length > EnclosedBody.BytesMax ? null : _update;
        }
    }

    public EnclosedBody? For(AggregatorMessage message)
    {
        lock (_lock)
        {
            if (message is not AggregatorMessage.UpdateReady offer || _update is not { } kept || kept.Key != offer.Key
                || kept.Digest != offer.Note.Body)
            {
                return null;
            }

            // A repeated offer must not queue a large body again.
            _update = kept.Body.Length > EnclosedBody.BytesMax ? null : _update;
            return kept.Body;
        }
    }

    public void Hear(ClientMessage.Answer answer)
    {
        lock (_lock)
        {
            if (_sent is { } sent && sent.Key == answer.Key && answer.Outcome == UpdateAnswer.Counted)
            {
                _allowance = _allowance.After(sent.Bytes, Stopwatch.GetElapsedTime(sent.Began));
            }

            if (_sent?.Key == answer.Key)
            {
                (_update, _sent) = (null, null);
                _missed = answer.Outcome == UpdateAnswer.BodyMissing ? answer.Key : _missed;
            }
        }
    }
}
