namespace FedActors.Sites.State;

/// <summary>
/// Stores a site's finished update in a directory: the values in their safetensors wire format, and the task as JSON. An update
/// that is damaged, or was trained on other data or by another trainer, is reported and discarded.
/// </summary>
/// <remarks>
/// The files survive a kill of the process. They are not flushed, because most are deleted within seconds, and the operating
/// system writes the others by itself. The digest detects damage from a power failure, after which the site trains again.
/// </remarks>
internal sealed class FileFinishedUpdates : IFinishedUpdates
{
    private readonly string _values;
    private readonly string _question;
    private readonly string _setting;
    private readonly Action<string> _report;
    private readonly Lock _lock = new();

    /// <param name="directory">A dedicated directory.</param>
    /// <param name="setting">
    /// Identifies the data and the trainer, for example by a digest. An update saved with a different value is discarded.
    /// </param>
    public FileFinishedUpdates(string directory, string setting, Action<string> report)
    {
        directory = Path.GetFullPath(directory);
        DurableFile.CreateDirectory(directory);
        _values = Path.Combine(directory, "finished.safetensors");
        _question = Path.Combine(directory, "finished.json");
        (_setting, _report) = (setting, report);
    }

    public void Save(FinishedUpdate update)
    {
        lock (_lock)
        {
            // Write the task file last. The values are ignored unless a matching task file exists.
            Drop();
            WriteValues(update.Update);
            byte[] task = JsonSerializer.SerializeToUtf8Bytes(Kept.Of(update, _setting), StateJson.Default.Kept);
            DurableFile.Replace(_question, file => file.Write(task), isDurable: false);
        }
    }

    public FinishedUpdate? Load()
    {
        lock (_lock)
        {
            try
            {
                return File.Exists(_question) ? Read() : null;
            }
            catch (Exception error) when (error is MalformedInputException or JsonException or FormatException or ArgumentException or OverflowException or IOException or UnauthorizedAccessException)
            {
                _report($"The finished update in {_values} was discarded and will be recomputed: {error.Message}");
                Drop();
                return null;
            }
        }
    }

    public void Drop()
    {
        lock (_lock)
        {
            File.Delete(_question);
            File.Delete(_values);
        }
    }

    private void WriteValues(LocalUpdate.Ready update)
    {
        try
        {
            // Linux's ext4 would start to write the file to disk if it were truncated, or renamed over another.
            using var file = new FileStream(_values, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
            Write(file, update);
        }
        catch (IOException)
        {
            // A part of the values is useless, and may have filled the disk.
            DurableFile.Discard(_values);
            throw;
        }
    }

    private static void Write(Stream file, LocalUpdate.Ready update)
    {
        if (update.Coded is { } coded)
        {
            coded.WriteTo(file);
        }
        else
        {
            SafetensorsWriter.Write(file, new ModelVector(ModelShape.Flat(update.Values.Length), update.Values));
        }
    }

    private LocalUpdate.Ready ReadValues(Kept kept, UpdateNote note)
    {
        using FileStream file = File.OpenRead(_values);
        if (kept.Compressed is not { } parts)
        {
            return new LocalUpdate.Ready(SafetensorsReader.ReadModel(file, _values).TakeValues(), note) { Travels = kept.Local.Compression.PlainValues };
        }

        CodedUpdate coded = CodedUpdate.Read(file, new CodePlan(kept.Local.Compression, parts), _values);
        try
        {
            IUpdateSource source = coded.Open();
            var values = new float[source.Length];
            source.Read(0, values);
            return new LocalUpdate.Ready(values, note) { Coded = coded };
        }
        catch (SafetensorsException flaw)
        {
            throw new MalformedInputException(_values, flaw.ShortMessage);
        }
    }

    private FinishedUpdate Read()
    {
        byte[] text = File.ReadAllBytes(_question);
        Kept kept = JsonSerializer.Deserialize(text, StateJson.Default.Kept)
            ?? throw new MalformedInputException(_question, "it is empty.");
        if (kept.Setting != _setting)
        {
            throw new MalformedInputException(_question, "it was trained on other data or by another trainer.");
        }

        UpdateNote note = kept.Note ?? JsonSerializer.Deserialize(text, StateJson.Default.UpdateNote)!;
        LocalUpdate.Ready update = ReadValues(kept, note);
        return Sha256Digest.Of(update.Values) == note.Body
            ? new FinishedUpdate(new RoundNumber(kept.Round), Sha256Digest.Parse(kept.Model), kept.RunSeed, kept.Local, update) { Run = kept.Run }
            : throw new MalformedInputException(_values, $"its values do not match the recorded digest {note.Body.Short}.");
    }
}
