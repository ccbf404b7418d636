using System.Numerics;
using Sdcb.SimdCodecs.Abstractions;
using Sdcb.SimdCodecs.Jpeg;
using Sdcb.SimdCodecs.Png;

namespace FedActors.Data.Images;

/// <summary>Reads a PNG or JPEG image. The format is detected from the contents, not the file name.</summary>
internal static class ImageFile
{
    // The maximum image size, 100 megapixels. A limit is needed because a small file can declare any size.
    private const long PixelsMax = 100_000_000;

    private const int Colours = 4;

    private static readonly string[] Endings = [".png", ".jpg", ".jpeg"];

    private static readonly DecodeOptions Upright = new() { ApplyOrientation = true };

    /// <summary>Whether a file has the signature or the extension of an image.</summary>
    public static bool IsPicture(string path)
    {
        // A file that cannot be opened is then reported like a damaged one.
        if (Endings.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase))
        {
            return true;
        }

        Span<byte> first = stackalloc byte[16];
        using FileStream file = File.OpenRead(path);
        int length = file.ReadAtLeast(first, first.Length, throwOnEndOfStream: false);
        return PngImageDecoder.CanDecode(first[..length]) || JpegImageDecoder.CanDecode(first[..length]);
    }

    /// <summary>
    /// Returns the height and width of the image as displayed. For a rotated photograph, the stored height and width are
    /// swapped.
    /// </summary>
    public static (int Height, int Width) SizeOf(ReadOnlySpan<byte> file)
    {
        return !TryReadInfo(file, out ImageInfo info) ? throw new InvalidDataException("its header is damaged, or it is not a PNG or JPEG file")
            : (long)info.Width * info.Height > PixelsMax ? throw new InvalidDataException($"it is {info.Width} x {info.Height} "
                + $"pixels, which exceeds the limit of {PixelsMax / 1_000_000} million pixels")
            : info.SwapsDimensions ? (info.Width, info.Height) : (info.Height, info.Width);
    }

    /// <summary>Whether the header has colour channels. A damaged file has none, and is reported when it is decoded.</summary>
    public static bool HasColour(string path)
    {
        try
        {
            return TryReadInfo(File.ReadAllBytes(path), out ImageInfo info) && info.Channels > 2;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Whether the file has more than 8 bits for a colour.</summary>
    public static bool IsDeep(ReadOnlySpan<byte> file) => TryReadInfo(file, out ImageInfo info) && info.BitDepth > 8;

    public static bool IsLossy(ReadOnlySpan<byte> file) => JpegImageDecoder.CanDecode(file);

    /// <summary>Reads an image file. Returns null on success, or the reason for the failure without a final full stop.</summary>
    public static string? FlawOf(string path, PictureShape shape, Span<float> pixels, ImageDepth depth = ImageDepth.Full)
    {
        try
        {
            Read(File.ReadAllBytes(path), shape, pixels, depth);
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return error.Message.TrimEnd('.');
        }
    }

    /// <summary>
    /// Decodes an image, applying its stored orientation and compositing transparent pixels onto a white background.
    /// </summary>
    /// <param name="pixels">Receives the pixel values, each in [0, 1]. White is 1 at every depth.</param>
    public static void Read(ReadOnlySpan<byte> file, PictureShape shape, Span<float> pixels, ImageDepth depth = ImageDepth.Full)
    {
        (int height, int width) = SizeOf(file);
        bool isDeep = depth == ImageDepth.Full && IsDeep(file);
        PixelFormat format = isDeep ? PixelFormat.Rgba64 : PixelFormat.Rgba32;

        // A large folder is decoded in every epoch, and new buffers for each image would pile up as garbage.
        using IMemoryOwner<byte> decoded = MemoryPool<byte>.Shared.Rent(format.BytesPerPixel * height * width);
        using IMemoryOwner<float> converted = MemoryPool<float>.Shared.Rent(height * width);
        Span<byte> colours = decoded.Memory.Span[..(format.BytesPerPixel * height * width)];
        if (PngImageDecoder.CanDecode(file))
        {
            Decode<PngImageDecoder>(file, colours, format);
        }
        else
        {
            Decode<JpegImageDecoder>(file, colours, format);
        }

        (ImageResizer Rows, ImageResizer Columns)? scale = (height, width) == (shape.Height, shape.Width) ? null : (new ImageResizer(width, shape.Width), new ImageResizer(height, shape.Height));
        Span<float> plane = converted.Memory.Span[..(height * width)];
        for (int channel = 0; channel < shape.Channels; channel++)
        {
            int? colour = shape.Channels == 1 ? null : channel;
            if (isDeep)
            {
                ReadPlane<ushort>(MemoryMarshal.Cast<byte, ushort>(colours), colour, plane);
            }
            else
            {
                ReadPlane<byte>(colours, colour, plane);
            }

            Span<float> into = pixels.Slice(channel * shape.Height * shape.Width, shape.Height * shape.Width);
            if (scale is null)
            {
                plane.CopyTo(into);
                continue;
            }

            var narrow = new float[height * shape.Width];
            for (int row = 0; row < height; row++)
            {
                scale.Value.Rows.Apply(plane[(row * width)..], 1, narrow.AsSpan(row * shape.Width), 1);
            }

            for (int column = 0; column < shape.Width; column++)
            {
                scale.Value.Columns.Apply(narrow.AsSpan(column), shape.Width, into[column..], shape.Width);
            }
        }
    }

    /// <param name="colour">Null for the brightness.</param>
    private static void ReadPlane<TSample>(ReadOnlySpan<TSample> samples, int? colour, Span<float> plane)
        where TSample : IBinaryInteger<TSample>
    {
        static float Widen(TSample sample) => float.CreateTruncating(sample);
        float white = Widen(TSample.AllBitsSet);
        for (int i = 0; i < plane.Length; i++)
        {
            ReadOnlySpan<TSample> pixel = samples.Slice(Colours * i, Colours);
            float value = colour is { } one
                ? Widen(pixel[one])
                : (0.299f * Widen(pixel[0])) + (0.587f * Widen(pixel[1])) + (0.114f * Widen(pixel[2]));
            plane[i] = (white - ((white - value) * Widen(pixel[3]) / white)) / white;
        }
    }

    private static bool TryReadInfo(ReadOnlySpan<byte> file, out ImageInfo info)
    {
        info = default;
        return PngImageDecoder.CanDecode(file) ? PngImageDecoder.TryReadInfo(file, out info)
            : JpegImageDecoder.CanDecode(file) && JpegImageDecoder.TryReadInfo(file, out info);
    }

    private static void Decode<TDecoder>(ReadOnlySpan<byte> file, Span<byte> colours, PixelFormat format)
        where TDecoder : IImageDecoder
    {
        if (!TDecoder.TryDecodeInto(file, colours, 0, format, Upright, CancellationToken.None))
        {
            // Decode is called only so that it throws an exception with the reason for the failure.
            using IDecodedImage _ = TDecoder.Decode(file, Upright, CancellationToken.None);
            throw new InvalidDataException("it does not have 8 or 16 bits per colour channel");
        }
    }
}
