namespace FedActors.Learning.Processes;

/// <summary>Copies the features of some rows of a set. Thread-safe.</summary>
internal delegate void FetchRows(ReadOnlySpan<int> rows, Span<float> features);

/// <summary>A trainer that can ask for the features of each batch, and so does not hold a large set of images.</summary>
internal interface IFetchingProgram
{
    /// <summary>Takes the place of <see cref="ITrainerProgram.Take"/>.</summary>
    void Take(TrainerMessage.Examples about, FetchRows fetch, float[] answers);
}

/// <summary>The text of a trainer's <see cref="FrameKind.Fetch"/> frame.</summary>
internal sealed record RowRequest(int Set, int[] Rows)
{
    // This bounds the memory for one answer, and the time for which a request to stop has to wait.
    private const int ValuesMax = 1 << 20;

    /// <summary>Returns the number of rows that one request may have.</summary>
    public static int CountRowsMax(int features) => Math.Max(1, ValuesMax / features);
}

/// <summary>The trainer's side of <see cref="FrameKind.Fetch"/>. It needs no access to the files.</summary>
internal sealed class RowFetcher(TrainerPipe pipe) : IDisposable
{
    private readonly Lock _turn = new();
    private readonly BlockingCollection<int> _arrivals = [];
    private float[] _received = [];

    public FetchRows Open(TrainerMessage.Examples about) => (rows, features) => Fetch(about, rows, features);

    /// <summary>Is called by the thread that reads the pipe.</summary>
    public void Receive(TrainerFrame frame)
    {
        if (_received.Length < frame.Floats)
        {
            _received = new float[frame.Floats];
        }

        pipe.ReadFloats(_received.AsSpan(0, frame.Floats));
        _arrivals.Add(frame.Floats);
    }

    /// <summary>Ends a wait for an answer, because the pipe has closed.</summary>
    public void Close() => _arrivals.CompleteAdding();

    public void Dispose() => _arrivals.Dispose();

    private void Fetch(TrainerMessage.Examples about, ReadOnlySpan<int> rows, Span<float> features)
    {
        foreach (int[] piece in rows.ToArray().Chunk(RowRequest.CountRowsMax(about.Features)))
        {
            // The workers of a data loader fetch at the same time.
            using Lock.Scope turn = _turn.EnterScope();
            var request = new RowRequest(about.Set, piece);
            pipe.Write(FrameKind.Fetch, JsonSerializer.SerializeToUtf8Bytes(request, TrainerJson.Default.RowRequest));
            int count = _arrivals.Take();
            _received.AsSpan(0, count).CopyTo(features);
            features = features[count..];
        }
    }
}
