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
    public bool TryKeep(TaskKey key, LocalUpdate.Ready update, IUpdateFile file, WelcomeTerms terms)
    {
        if (file.Length > Math.Min(terms.EnclosedBytesMax, EnclosedBody.BytesMax) || _missed == key)
        {
            return false;
        }

        var bytes = new byte[file.Length];
        file.CopyTo(0, bytes);
        lock (_lock)
        {
            _update = (key, update.Note.Body, new EnclosedBody(bytes));
        }

        return true;
    }

    public EnclosedBody? For(AggregatorMessage message)
    {
        lock (_lock)
        {
            return message is AggregatorMessage.UpdateReady offer && _update is { } kept && kept.Key == offer.Key && kept.Digest == offer.Note.Body ? kept.Body : null;
        }
    }

    public void Hear(ClientMessage.Answer answer)
    {
        lock (_lock)
        {
            if (_update?.Key == answer.Key)
            {
                _update = null;
                _missed = answer.Outcome == UpdateAnswer.BodyMissing ? answer.Key : _missed;
            }
        }
    }
}
