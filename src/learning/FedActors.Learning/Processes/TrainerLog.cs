using System.Text.RegularExpressions;

namespace FedActors.Learning.Processes;

/// <summary>
/// Forwards each line that a trainer process prints, and keeps the last lines for the error message if the process ends.
/// </summary>
internal sealed partial class TrainerLog
{
    // Line length is limited, because a script may print a gigabyte without a line break.
    private const int LineMax = 400, LinesMax = 40;

    private readonly Queue<string> _last = new();
    private readonly Thread _reader;
    private readonly string? _directory;
    private readonly Action<int>? _counted;
    private string _place = "";

    /// <param name="printed">Receives each line; may be null.</param>
    /// <param name="directory">The script's directory; null if there is no script.</param>
    /// <param name="counted">Receives the number of characters of each piece of output.</param>
    public TrainerLog(StreamReader source, Action<string>? printed, string? directory, Action<int>? counted = null)
    {
        (_directory, _counted) = (directory, counted);
        _reader = new Thread(() => Read(source, printed)) { IsBackground = true, Name = "trainer-words" };
        _reader.Start();
    }

    /// <summary>
    /// Returns the last line that the process printed before it ended, with the location in the script if known. Returns the
    /// empty string if the process printed nothing.
    /// </summary>
    public string Last()
    {
        // Wait for the remaining output, but not indefinitely, because child processes may keep the streams open.
        _reader.Join(TimeSpan.FromSeconds(2));
        lock (_last)
        {
            // A Python traceback ends with the error, and gives its location in earlier lines.
            return _last.LastOrDefault(line => !string.IsNullOrWhiteSpace(line)) is { } line ? $"{line.Trim().TrimEnd('.')}{_place}" : "";
        }
    }

    public string[] Tail()
    {
        lock (_last)
        {
            return [.. _last];
        }
    }

    private void Read(StreamReader source, Action<string>? printed)
    {
        var line = new StringBuilder();
        var buffer = new char[4096];
        try
        {
            while (source.Read(buffer) is > 0 and var count)
            {
                _counted?.Invoke(count);
                foreach (char c in buffer.AsSpan(0, count))
                {
                    if (c == '\n')
                    {
                        Take(line, printed);
                    }
                    else if (line.Length < LineMax)
                    {
                        line.Append(char.IsControl(c) ? ' ' : c);
                    }
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The process has exited, so there is nothing more to read.
        }

        source.Dispose();

        if (line.Length > 0)
        {
            Take(line, printed);
        }
    }

    private void Take(StringBuilder line, Action<string>? printed)
    {
        string text = line.ToString();
        line.Clear();
        lock (_last)
        {
            if (text.StartsWith("Traceback", StringComparison.Ordinal))
            {
                _place = "";
            }
            else if (PlaceIn().Match(text) is { Success: true } place && Path.GetDirectoryName(place.Groups[1].Value) == _directory)
            {
                _place = $" ({Path.GetFileName(place.Groups[1].Value)}, line {place.Groups[2].Value})";
            }

            _last.Enqueue(text);
            if (_last.Count > LinesMax)
            {
                _last.Dequeue();
            }
        }

        printed?.Invoke(text);
    }

    [GeneratedRegex("^  File \"(.+)\", line ([0-9]+)")]
    private static partial Regex PlaceIn();
}

/// <summary>The JSON serialisation of <see cref="TrainerMessage"/>, used by both FedActors and .NET trainer processes.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true, Converters = [typeof(OptimizerConverter), typeof(MechanismConverter)])]
[JsonSerializable(typeof(TrainerMessage.Start))]
[JsonSerializable(typeof(TrainerMessage.Ready))]
[JsonSerializable(typeof(TrainerMessage.Examples))]
[JsonSerializable(typeof(RowRequest))]
[JsonSerializable(typeof(TrainerMessage.Taken))]
[JsonSerializable(typeof(TrainerMessage.Part))]
[JsonSerializable(typeof(TrainerMessage.Train))]
[JsonSerializable(typeof(TrainerMessage.Progress))]
[JsonSerializable(typeof(TrainerMessage.Trained))]
[JsonSerializable(typeof(TrainerMessage.Evaluate))]
[JsonSerializable(typeof(TrainerMessage.Evaluated))]
[JsonSerializable(typeof(TrainerMessage.Fork))]
[JsonSerializable(typeof(TrainerMessage.Forked))]
[JsonSerializable(typeof(TrainerMessage.Stop))]
[JsonSerializable(typeof(TrainerMessage.Failed))]
internal sealed partial class TrainerJson : JsonSerializerContext
{
    /// <summary>Serialises the optimiser as sgd or adam.</summary>
    internal sealed class OptimizerConverter() : JsonStringEnumConverter<LocalOptimizer>(JsonNamingPolicy.SnakeCaseLower, allowIntegerValues: false);

    /// <summary>Serialises the mechanism as sgd or ftrl.</summary>
    internal sealed class MechanismConverter() : JsonStringEnumConverter<ExampleMechanism>(JsonNamingPolicy.SnakeCaseLower, allowIntegerValues: false);
}
