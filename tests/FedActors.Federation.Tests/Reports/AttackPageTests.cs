using System.Xml.Linq;
using Contracts;
using FedActors.Learning.Attacks;
using FedActors.Reports.Pages;

namespace FedActors.Federation.Tests.Reports;

public sealed class AttackPageTests
{
    [Fact]
    public void Curves_are_drawn_on_logarithmic_scales_with_a_coin_as_the_diagonal()
    {
        using var directory = new TemporaryDirectory();
        var page = new AttackPage("membership", "drawn pictures");
        page.AddCurves("Which examples", [Row("not protected", [0, 0.1, .. Enumerable.Repeat(1.0, 99)]), Row("protected", [.. Enumerable.Range(0, 101).Select(wrong => wrong / 100.0)])]);

        string html = File.ReadAllText(page.Write(directory.Path));

        int start = html.IndexOf("<svg", StringComparison.Ordinal);
        XElement svg = XElement.Parse(html[start..(html.IndexOf("</svg>", StringComparison.Ordinal) + "</svg>".Length)]);
        string[] paths = [.. svg.Elements("polyline").Select(line => line.Attribute("points")!.Value)];
        Assert.Equal(["axis", "roc series-0", "roc series-1"], svg.Elements("polyline").Select(line => line.Attribute("class")!.Value));

        // Random guessing follows the diagonal. Finding 10 % of the members at 1 % false positives is halfway up the left edge.
        Assert.All(Points(paths[2]), point => Assert.Equal(Height(point.X, Points(paths[0])), point.Y, tolerance: 0.02));
        Assert.Equal((Points(paths[0])[0].X, (Points(paths[0])[0].Y + Points(paths[0])[1].Y) / 2), Points(paths[1])[0]);
        Assert.Contains("not protected</li>", html, StringComparison.Ordinal);
    }

    private static double Height(double x, (double X, double Y)[] line) => line[0].Y + ((x - line[0].X) / (line[1].X - line[0].X) * (line[1].Y - line[0].Y));

    private static (double X, double Y)[] Points(string path) =>
        [.. path.Split(' ').Select(point => point.Split(',')).Select(point => (double.Parse(point[0]), double.Parse(point[1])))];

    private static MembershipRow Row(string setting, double[] found)
    {
        var trials = new MembershipTrials([new MembershipResult(0.5, found), new MembershipResult(0.5, found)]);
        return new MembershipRow(setting, null, 0.5, trials, trials);
    }
}
