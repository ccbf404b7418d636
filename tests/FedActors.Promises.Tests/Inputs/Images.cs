using Sdcb.SimdCodecs.Png;

namespace FedActors.Promises.Tests.Inputs;

/// <summary>
/// Draws tiny images. Each class is a pattern under so much noise that classes overlap, which ends training early.
/// </summary>
internal static class Images
{
    private const int Side = 4, FreshImages = 100;

    public static Problem Draw(Shape shape, int seed, int count)
    {
        Random random = Draws.Start(seed, "images");
        double[][] patterns = Draws.Repeat(Patients.ClassCount, () => Draws.Repeat(Side * Side, random.NextNormal));
        Row DrawImage(int site)
        {
            int number = shape == Shape.Ordinary ? random.Next(2) : Patients.DrawClass(random, shape, site);
            IEnumerable<double> grey = patterns[number].Select(value => 128 + (22 * value) + (45 * random.NextNormal()));
            return new Row
            {
                Pseudonym = $"K{random.GetHexString(9)}",
                Pixels = [.. grey.Select(byte.CreateSaturating)],
                Outcome = Patients.NameClass(number),
            };
        }

        SiteRows DrawSite(string name, int site) =>
            new(name, Draws.Repeat(count, () => DrawImage(site)), Draws.Repeat(FreshImages, () => DrawImage(site)));
        return new Problem($"{shape} images {seed}", Target.Class, [], [.. Problem.SiteNames.Select(DrawSite)]);
    }

    public static byte[] EncodePng(Row row) => PngWriter.EncodeGray8(row.Pixels, Side, Side, new PngWriteOptions());
}
