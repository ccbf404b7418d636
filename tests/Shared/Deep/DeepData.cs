using static TorchSharp.torch;

namespace Shared.Deep;

/// <summary>How the four sites differ.</summary>
internal enum Situation
{
    Alike,

    /// <summary>Each site has its own contrast and brightness, or its own frequencies of words.</summary>
    Instruments,

    /// <summary>Each class but the first occurs at one site only.</summary>
    Classes,

    /// <summary>Each site has all classes, but over half of its examples are from its own.</summary>
    Shares,
}

/// <param name="Target">One class, or one for each pixel or character.</param>
internal sealed record DeepExample(float[] Input, long[] Target)
{
    public static (Tensor Inputs, Tensor Targets) Stack(DeepExample[] examples) => (
        tensor(examples.SelectMany(each => each.Input).ToArray()).view(examples.Length, -1),
        tensor(examples.SelectMany(each => each.Target).ToArray()).view(examples.Length, -1).squeeze(1));
}

/// <summary>Draws the examples of one site.</summary>
internal sealed class DeepData(Random random, Situation situation, int site)
{
    public const int Sites = 4;

    private const int Words = 40;

    private static readonly long[][] Lexicon = DrawLexicon();

    public int DrawClass(int classes)
    {
        bool isOwn = situation == Situation.Classes || (situation == Situation.Shares && random.NextDouble() < 0.55);
        int[] possible = [.. Enumerable.Range(0, classes).Where(each => !isOwn || each == 0 || each % Sites == site)];
        return possible[random.Next(possible.Length)];
    }

    public double Draw(double least, double most) => least + ((most - least) * random.NextDouble());

    /// <summary>Returns what the site's instrument records.</summary>
    public float[] Record(IEnumerable<double> values)
    {
        (double gain, double offset) = situation == Situation.Instruments ? (0.5 + (0.4 * site), 0.3 * (site - 1)) : (1, 0);
        return [.. values.Select(value => (float)((gain * value) + offset))];
    }

    /// <summary>A faint elliptic lesion in noise, and its mask.</summary>
    public DeepExample DrawScan()
    {
        const int Side = SmallUNet.Side;
        (double x, double y, double width, double height) = (Draw(3, Side - 4), Draw(3, Side - 4), Draw(1.5, 4), Draw(1.5, 4));
        bool IsInside(int pixel) => double.Hypot(((pixel % Side) - x) / width, ((pixel / Side) - y) / height) < 1;
        long[] mask = [.. Enumerable.Range(0, Side * Side).Select(pixel => IsInside(pixel) ? 1L : 0)];
        return new(Record(mask.Select(inside => (0.45 * inside) + Draw(0, 1))), mask);
    }

    /// <summary>Faint stripes in noise, whose direction and width are the class. They need no data set.</summary>
    public DeepExample DrawImage()
    {
        const int Side = SmallResNet.Side;
        int kind = DrawClass(SmallResNet.Classes);
        (double across, double down) = (0.3 * (kind % 5), 0.5 + (0.6 * (kind / 5)));
        double Read(int pixel) => (0.15 * Math.Sin((across * (pixel % Side)) + (down * (pixel / Side)))) + Draw(0, 1);
        return new(Record(Enumerable.Range(0, Side * Side).Select(Read)), [kind]);
    }

    /// <summary>A burst in noise, whose frequency is the class.</summary>
    public DeepExample DrawSignal()
    {
        int kind = DrawClass(SignalCnn.Classes);
        (double middle, double phase, double frequency) = (Draw(12, SignalCnn.Length - 12), Draw(0, Math.Tau), 0.35 * (kind + 1));
        double Read(int time) =>
            (1.5 * Math.Exp(-Math.Pow((time - middle) / 9, 2)) * Math.Sin((frequency * time) + phase)) + Draw(-1, 1);
        return new(Record(Enumerable.Range(0, SignalCnn.Length).Select(Read)), [kind]);
    }

    /// <summary>Words with spaces between them. A few words are frequent, and most are rare.</summary>
    public DeepExample DrawText()
    {
        int first = situation == Situation.Instruments ? site * Words / Sites : 0;
        List<long> text = [];
        while (text.Count <= SmallLstm.Length)
        {
            int rank = (int)Math.Pow(Words + 1, random.NextDouble()) - 1;
            text.AddRange([0, .. Lexicon[(first + rank) % Words]]);
        }

        return new([.. text[..SmallLstm.Length].Select(character => (float)character)], [.. text[1..(SmallLstm.Length + 1)]]);
    }

    private static long[][] DrawLexicon()
    {
        var random = new Random(0);
        long[] letters = [.. Enumerable.Range(1, SmallLstm.Characters - 1).Select(letter => (long)letter)];
        return [.. Enumerable.Range(0, Words).Select(_ => random.GetItems(letters, random.Next(2, 7)))];
    }
}
