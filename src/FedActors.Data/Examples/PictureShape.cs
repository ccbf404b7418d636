namespace FedActors.Learning.Datasets;

/// <summary>How a picture lies in a row of features: channel after channel, each from its first row of pixels to its last, as PyTorch has pictures.</summary>
/// <param name="Channels">1 for grey, 3 for red, green and blue.</param>
public sealed record PictureShape(int Channels, int Height, int Width)
{
    public int Length => checked(Channels * Height * Width);

    /// <summary>As the protocol of trainers and settings write it; null where it is none.</summary>
    public static PictureShape? Of(IReadOnlyList<int>? sizes) => sizes is [int channels, int height, int width] ? new PictureShape(channels, height, width) : null;

    public static PictureShape? Square(int pixels) => (int)Math.Sqrt(pixels) is var side && side * side == pixels ? new PictureShape(1, side, side) : null;

    public int[] ToArray() => [Channels, Height, Width];

    public override string ToString() => $"{Channels} x {Height} x {Width}";
}
