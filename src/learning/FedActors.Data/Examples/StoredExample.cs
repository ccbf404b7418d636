namespace FedActors.Data.Examples;

/// <summary>An example whose features stay in a file until they are needed.</summary>
/// <param name="hashes">Computed when the file was first read, so that dividing the examples reads no file again.</param>
internal abstract class StoredExample(ExampleHashes hashes)
{
    public ExampleHashes Hashes => hashes;

    public abstract ExampleStore Store { get; }

    /// <exception cref="IOException">Too many files of the store can no longer be read.</exception>
    public abstract void Read(Span<float> features);
}

/// <summary>What the stored examples of one folder share.</summary>
/// <param name="threadsMax">The maximum number of threads that read one batch.</param>
internal class ExampleStore(int threadsMax)
{
    public int ThreadsMax => threadsMax;

    /// <summary>Is told of each file that can no longer be read. The text has its name, and must stay at the site.</summary>
    public Action<string> Warned { get; set; } = text => Console.Error.WriteLine($"fedactors: warning: {text}");
}

/// <summary>An example in memory, in a set whose other examples are in files.</summary>
internal sealed class HeldExample(ExampleSet set, int row, ExampleStore store)
    : StoredExample(new(set.HashRow(row), set.HashRow(row, set.Labels[row])))
{
    public override ExampleStore Store => store;

    public static IEnumerable<StoredExample> ListAll(ExampleSet set)
    {
        var store = new ExampleStore(threadsMax: 1);
        return Enumerable.Range(0, set.Count).Select(row => new HeldExample(set, row, store));
    }

    public override void Read(Span<float> features) => set.ReadRow(row, features);
}
