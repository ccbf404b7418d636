namespace FedActors.Network.Client;

/// <summary>
/// A node's part in bodies that travel within messages: the model that comes with a task, and the present update while it waits for its
/// answer. Safe for many threads.
/// </summary>
internal sealed class EnclosedBodies
{
    private readonly Lock _lock = new();
    private (TaskKey Key, Sha256Digest Digest, EnclosedBody Body)? _update;
    private TaskKey? _missed;

    /// <summary>The model that came with a task; null where it is not the one to train, which is then fetched.</summary>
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
            // The same file fetched says what is wrong with it, to whoever waits for it.
            return null;
        }
    }

    /// <summary>Keeps an update to go out with its offer.</summary>
    /// <returns>False where it is too long for that, or went out so before and was missed: it then goes by a request.</returns>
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
