namespace FedActors.Learning.Models;

/// <summary>One layer of a <see cref="ConvolutionalNetwork"/>, as written in <c>model.layers</c>.</summary>
internal abstract record NetworkLayer
{
    public const string Wanted =
        "\"conv 32 5x5\" (channels and window size; append \"valid\" for no zero padding), \"pool 2\" (the factor by which "
        + "each side shrinks) or \"dense 128\" (units)";

    private const int SizeMax = 65_536;

    private NetworkLayer()
    {
    }

    /// <exception cref="FormatException">The text is not a valid layer. The message gives the expected syntax.</exception>
    public static NetworkLayer Parse(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["conv", var channels, var window, .. var padding] when padding is [] or ["valid"] && window.Split('x') is [var width, var height] && width == height
            && Size(width) is > 0 and var side && side % 2 == 1 && Size(channels) is > 0 and var count => new Conv(count, side, IsPadded: padding is []),
        ["pool", var by] when Size(by) > 1 => new Pool(Size(by)),
        ["dense", var units] when Size(units) > 0 => new Dense(Size(units)),
        _ => throw new FormatException(
            $"found the layer \"{text}\"; expected {Wanted}. A convolution window must be square, with an odd width."),
    };

    private static int Size(string text) => text.All(char.IsAsciiDigit)
        && int.TryParse(text, CultureInfo.InvariantCulture, out int size) && size <= SizeMax ? size : 0;

    /// <summary>
    /// A convolution followed by ReLU. With zero padding the image keeps its size. Without padding, the height and width shrink
    /// by Window - 1.
    /// </summary>
    public sealed record Conv(int Channels, int Window, bool IsPadded) : NetworkLayer
    {
        public override string ToString() => $"conv {Channels} {Window}x{Window}{(IsPadded ? "" : " valid")}";
    }

    /// <summary>Max pooling over square windows. <c>By</c> is the height and width of a window in pixels.</summary>
    public sealed record Pool(int By) : NetworkLayer
    {
        public override string ToString() => $"pool {By}";
    }

    /// <summary>A fully connected layer followed by ReLU.</summary>
    public sealed record Dense(int Units) : NetworkLayer
    {
        public override string ToString() => $"dense {Units}";
    }
}
