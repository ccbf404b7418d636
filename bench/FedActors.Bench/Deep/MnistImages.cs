using FedActors.Data.Published;
using Shared.Deep;

namespace FedActors.Bench.Deep;

/// <summary>MNIST or Fashion-MNIST at half its resolution. No image is drawn twice, so training never sees a fresh one.</summary>
internal sealed class MnistImages
{
    private const int Side = 2 * SmallResNet.Side;

    private readonly float[] _pixels;
    private readonly Queue<int>[] _unused;

    private MnistImages(float[] pixels, float[] labels, int seed)
    {
        int[] order = [.. Enumerable.Range(0, labels.Length)];
        new Random(seed).Shuffle(order);
        _pixels = pixels;
        _unused = [.. order.GroupBy(image => labels[image]).OrderBy(same => same.Key).Select(same => new Queue<int>(same))];
    }

    /// <summary>Reads the files once, and returns a source of shuffled images for each random seed.</summary>
    public static Func<int, MnistImages> Load(string folder)
    {
        float[] Read(string name) => IdxReader.Read(MnistFiles.Locate(folder, name)).Values;
        (float[] pixels, float[] labels) = (Read("t10k-images-idx3-ubyte"), Read("t10k-labels-idx1-ubyte"));
        return seed => new MnistImages(pixels, labels, seed);
    }

    public DeepExample Draw(DeepData data)
    {
        int kind = data.DrawClass(SmallResNet.Classes), start = _unused[kind].Dequeue() * Side * Side;
        IEnumerable<double> pixels =
            from row in Enumerable.Range(0, Side / 2)
            from column in Enumerable.Range(0, Side / 2)
            let at = start + (2 * row * Side) + (2 * column)
            select (_pixels[at] + _pixels[at + 1] + _pixels[at + Side] + _pixels[at + Side + 1]) / (4 * 255.0);
        return new(data.Record(pixels), [kind]);
    }
}
