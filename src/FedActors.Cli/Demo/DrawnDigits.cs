using System.Numerics;

namespace FedActors.Cli.Demo;

/// <summary>Draws digits as a pen would, each with its own slant, size, position, stroke width and tremor.</summary>
internal static class DrawnDigits
{
    public const int Side = 16;

    // Each digit's pen stroke, as points "xy" on a grid from 00 (top left) to 69. A repeated point makes a sharp corner.
    private static readonly string[] Strokes =
    [
        "30 10 03 06 19 59 66 63 50 30",
        "13 40 40 49",
        "02 10 50 63 09 09 69",
        "01 30 61 54 24 24 65 68 39 08",
        "30 06 06 66 66 56 56 53 53 59",
        "60 10 10 04 04 43 66 59 29 08",
        "50 11 06 19 59 66 44 06",
        "00 60 60 35 29",
        "30 00 03 66 69 09 06 63 60 30",
        "62 50 10 03 25 64 62 62 67 49 19",
    ];

    /// <summary>Returns the grey values of a white digit on black, row by row.</summary>
    public static byte[] Draw(int digit, SeededRandom random)
    {
        float Within(double limit) => (float)(limit * ((2 * random.NextDouble()) - 1));
        Matrix3x2 hand = Matrix3x2.CreateTranslation(-3, -4.5f)
            * Matrix3x2.CreateScale(1.2f + Within(0.2), 1.25f + Within(0.12)) * Matrix3x2.CreateSkew(Within(0.25), Within(0.12))
            * Matrix3x2.CreateTranslation((Side / 2f) + Within(1.3), (Side / 2f) + Within(0.8));
        string[] points = Strokes[digit].Split(' ');
        Dictionary<string, Vector2> moved = points.Distinct().ToDictionary(
            point => point, point => Vector2.Transform(new(point[0] - '0' + Within(0.7), point[1] - '0' + Within(0.7)), hand));
        Vector2[] path = Rounded([.. points.Select(point => moved[point])]);
        float reach = 1.3f + Within(0.25);
        var pixels = new byte[Side * Side];
        for (int pixel = 0; pixel < pixels.Length; pixel++)
        {
            float distance = DistanceTo(path, new((pixel % Side) + 0.5f, (pixel / Side) + 0.5f));
            pixels[pixel] = (byte)(byte.MaxValue * Math.Clamp(reach - distance, 0, 1));
        }

        return pixels;
    }

    /// <summary>Shows pixel values from 0 to 1 as text, with two rows of pixels in each line.</summary>
    public static IEnumerable<string> AsText(float[] pixels) => pixels.Chunk(2 * Side)
        .Select(rows => string.Concat(
            Enumerable.Range(0, Side).Select(x => " ▀▄█"[(rows[x] > 0.5 ? 1 : 0) + (rows[Side + x] > 0.5 ? 2 : 0)])))
        .Where(line => !string.IsNullOrWhiteSpace(line));

    /// <summary>Cuts the corners of a path, by one step of Chaikin's algorithm.</summary>
    private static Vector2[] Rounded(Vector2[] path) =>
    [
        path[0],
        .. path.Zip(path.Skip(1), (from, to) => new[] { Vector2.Lerp(from, to, 0.25f), Vector2.Lerp(from, to, 0.75f) })
            .SelectMany(points => points),
        path[^1],
    ];

    private static float DistanceTo(Vector2[] path, Vector2 point)
    {
        float least = float.MaxValue;
        for (int i = 1; i < path.Length; i++)
        {
            (Vector2 along, Vector2 away) = (path[i] - path[i - 1], point - path[i - 1]);
            float share = Math.Clamp(Vector2.Dot(away, along) / (along.LengthSquared() + 1e-9f), 0, 1);
            least = Math.Min(least, (away - (share * along)).LengthSquared());
        }

        return MathF.Sqrt(least);
    }
}
