using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>
/// Renders a template of deploy/chart like Helm. Supports only what the chart uses: values, if, else, range and a few
/// functions.
/// </summary>
internal sealed partial class ChartTemplate
{
    private readonly string[] _parts;
    private readonly JsonNode _world;
    private readonly StringBuilder _text = new();
    private int _at;

    // Every second part is a template action.
    private ChartTemplate(string template, JsonNode world) => (_parts, _world) = (Action().Split(Trimmed().Replace(template, "$1$2")), world);

    public static string Render(string template, JsonNode world)
    {
        var chart = new ChartTemplate(template, world);
        chart.Go(world, isShown: true);
        Assert.Equal(chart._parts.Length, chart._at);
        return $"{chart._text}";
    }

    /// <summary>Renders up to the end of the block.</summary>
    private void Go(JsonNode? dot, bool isShown)
    {
        for (; _at < _parts.Length && (_at % 2 == 0 || _parts[_at] is not ("end" or "else")); _at++)
        {
            string[] words = _parts[_at].Split(' ', 2);
            if (_at % 2 == 0)
            {
                _text.Append(isShown ? _parts[_at] : "");
            }
            else if (words[0] == "if")
            {
                bool holds = isShown && IsTrue(ValueOf(words[1], dot));
                _at++;
                Go(dot, holds);
                if (_parts[_at] == "else")
                {
                    _at++;
                    Go(dot, isShown && !holds);
                }
            }
            else if (words[0] == "range")
            {
                int begin = ++_at;
                foreach (JsonNode? each in isShown && ValueOf(words[1], dot) is JsonArray { Count: > 0 } list ? list : [null])
                {
                    _at = begin;
                    Go(each, each is not null);
                }
            }
            else if (isShown)
            {
                _text.Append(ValueOf(_parts[_at], dot));
            }
        }
    }

    private static bool IsTrue(JsonNode? value) => value switch { null => false, JsonArray list => list.Count > 0, _ => $"{value}" is not ("" or "false" or "0") };

    private JsonNode? ValueOf(string expression, JsonNode? dot)
    {
        string[] pipe = expression.Split(" | ");
        string[] words = [.. Word().Matches(pipe[0]).Select(word => word.Value)];
        JsonNode? value = words switch
        {
            ["eq", var one, var other] => $"{ValueOf(one, dot)}" == $"{ValueOf(other, dot)}",
            ["required", var sentence, var wanted] => IsTrue(ValueOf(wanted, dot)) ? ValueOf(wanted, dot) : throw new InvalidDataException(sentence.Trim('"')),
            ["."] => dot,
            [['.', .. var path]] => path.Split('.').Aggregate((JsonNode?)_world, (node, name) => node?[name]),
            [['"', .. var text, '"']] => text,
            _ => throw new NotSupportedException($"'{expression}' is not known here."),
        };
        return pipe[1..].Aggregate(value, (piped, function) => function switch
        {
            "quote" => $"\"{piped}\"",
            "toJson" => piped?.ToJsonString(),
            _ => throw new NotSupportedException($"'{function}' is not known here."),
        });
    }

    [GeneratedRegex(@"\{\{\s*(.*?)\s*\}\}")]
    private static partial Regex Action();

    [GeneratedRegex(@"\s*(\{\{)-|-(\}\})\s*")]
    private static partial Regex Trimmed();

    [GeneratedRegex("\"[^\"]*\"|\\S+")]
    private static partial Regex Word();
}
