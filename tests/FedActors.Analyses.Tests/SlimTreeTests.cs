using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Tests;

public sealed class SlimTreeTests
{
    [Fact]
    public void Narrowing_after_each_split_keeps_the_pairs_that_narrowing_once_keeps()
    {
        static TreeGrowth Grow(int seed, bool narrowsEarly)
        {
            (TreeGrowth growth, Random random) = (new(outputs: 1), new(seed));
            for (int level = 0; level < 6; level++)
            {
                foreach (OpenSiblings open in growth.Open.ToArray())
                {
                    growth.Open.RemoveAt(0);
                    foreach (int node in growth.NodesOf(open))
                    {
                        NodeTotals Draw() => new(new GradientSum(0, random.Next(1, 6), 1), 0, 0, level + 1);
                        growth.Split(0, node, new TreeNode(0, 0, -1), Draw(), Draw());
                        growth.Open.Add(new OpenSiblings(0, node, 0));
                    }

                    growth.Narrow(narrowsEarly ? 4 : int.MaxValue);
                }

                growth.Narrow(4);
            }

            return growth;
        }

        for (int seed = 0; seed < 50; seed++)
        {
            TreeGrowth once = Grow(seed, narrowsEarly: false);

            Assert.Equal(4, once.Open.Count);
            Assert.Equal(once.Open, Grow(seed, narrowsEarly: true).Open);
            Assert.Equal(1 + 1 + 2 + 4 + (3 * 8), once.ListLeaves(0).Length);
        }
    }

    [Fact]
    public void Twins_are_stored_as_their_leaves_and_lose_nothing()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            Tree[] trees = [.. Enumerable.Range(0, 12).Select(at => DrawTree(shape: seed + (at / 6), random))];
            trees[9].Nodes[0] = trees[9].Nodes[0] with { Cover = 99 };

            byte[] bytes = TreeCodec.EncodeTwins(trees);

            Assert.Equal(TreeCodec.WithStatistics(trees), TreeCodec.WithStatistics(TreeCodec.Decode(bytes)));
            Assert.Equal(trees.Length, TreeCodec.Count(bytes));
            Assert.InRange(bytes.Length, 1, 0.6 * TreeCodec.WithStatistics(trees).Length);
            Assert.Throws<InvalidDataException>(() => TreeCodec.Decode(bytes[..^1]));
        }
    }

    private static Tree DrawTree(int shape, Random leaves)
    {
        var random = new Random(shape);
        var nodes = new TreeNode[1 + (2 * random.Next(3, 20))];
        for (int at = nodes.Length - 1; at >= 0; at--)
        {
            int left = (2 * at) + 1;
            nodes[at] = left >= nodes.Length
                ? TreeNode.Leaf(leaves.NextSingle()) with { Cover = leaves.NextSingle() }
                : new TreeNode(random.Next(300), random.NextSingle(), left)
                {
                    Cover = nodes[left].Cover + nodes[left + 1].Cover, Gain = random.NextSingle(),
                    MissingGoesLeft = random.Next(2) == 0, RightLevels = random.Next(4) == 0 ? [1, 3] : null,
                };
        }

        return new Tree(nodes);
    }
}
