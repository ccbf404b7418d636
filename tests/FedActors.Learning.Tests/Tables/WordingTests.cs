using FedActors.Data.Names;

namespace FedActors.Learning.Tests.Tables;

public sealed class WordingTests
{
    [Theory]
    [InlineData("Blood_Pressure ", "blood pressure", true)]
    [InlineData("blood-pressure", "BLOOD  PRESSURE", true)]
    [InlineData("Sepal.Length", "sepal_length", true)]
    [InlineData("St. Gallen", "st gallen", true)]
    [InlineData("J44.1", "J44 1", false)]
    [InlineData("n.i.o.", "n i o.", false)]
    [InlineData("A-", "A", false)]
    [InlineData("A+", "A-", false)]
    [InlineData("-1", "1", false)]
    public void Spellings_of_one_name_are_told_from_other_names(string a, string b, bool same) => Assert.Equal(same, Wording.Key(a) == Wording.Key(b));

    [Theory]
    [InlineData("pneumonai", "pneumonia")]
    [InlineData("Presure", "pressure")]
    [InlineData("weight", null)]
    public void The_nearest_name_is_found_where_one_is_near(string spelling, string? nearest) =>
        Assert.Equal(nearest, Wording.Nearest(spelling, ["pressure", "pneumonia", "age"]));

    [Theory]
    [InlineData("TRUE", true)]
    [InlineData(" n", false)]
    [InlineData("maybe", null)]
    public void Yes_and_no_have_many_words(string word, bool? yes) => Assert.Equal(yes, Wording.YesOrNo(word));
}
