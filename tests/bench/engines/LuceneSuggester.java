// Measures Lucene's AnalyzingInfixSuggester. lucene_suggester.cc runs this program and reads its output.
//
//   java -cp JARS LuceneSuggester.java PHRASES QUERIES ROUNDS INDEX
//
// PHRASES has lines of "phrase TAB weight", QUERIES has lines of "group TAB typed", and INDEX is the
// directory for the index. For each group, the output has the name, the nanoseconds per search (the
// median of all rounds), and the sum of the weights of all results of the first hundred queries.
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.core.LowerCaseFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.util.CharTokenizer;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.search.suggest.InputIterator;
import org.apache.lucene.search.suggest.Lookup;
import org.apache.lucene.search.suggest.analyzing.AnalyzingInfixSuggester;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.Version;

public class LuceneSuggester {
  static final int ANSWERS = 10;
  static final int CHECKED_QUERIES = 100;
  // A slow suggester is not asked all queries of a group in each round.
  static final long ROUND_NANOSECONDS = 200_000_000;

  static class Phrases implements InputIterator {
    final BufferedReader lines;
    long weight;

    Phrases(Path path) throws IOException {
      lines = Files.newBufferedReader(path, StandardCharsets.UTF_8);
    }
    public BytesRef next() throws IOException {
      String line = lines.readLine();
      if (line == null) return null;
      int tab = line.indexOf('\t');
      weight = Long.parseLong(line.substring(tab + 1));
      return new BytesRef(line.substring(0, tab));
    }
    public long weight() { return weight; }
    public BytesRef payload() { return null; }
    public boolean hasPayloads() { return false; }
    public Set<BytesRef> contexts() { return null; }
    public boolean hasContexts() { return false; }
    public java.util.Comparator<BytesRef> getComparator() { return null; }
  }

  static class Group {
    List<String> queries = new ArrayList<>();
    List<long[]> rounds = new ArrayList<>();  // nanoseconds of each search
    long weights;
  }

  // Terms are runs of letters and digits, in lower case and without accents.
  static AnalyzingInfixSuggester infixSuggester(File index) throws IOException {
    Analyzer terms = new Analyzer() {
      protected TokenStreamComponents createComponents(String field, Reader text) {
        Tokenizer source = new CharTokenizer(text) {
          protected boolean isTokenChar(int c) { return Character.isLetterOrDigit(c); }
        };
        return new TokenStreamComponents(source,
                                         new ASCIIFoldingFilter(new LowerCaseFilter(source)));
      }
    };
    return new AnalyzingInfixSuggester(Version.LATEST, new MMapDirectory(index), terms) {
      // All terms are required, and nothing is highlighted.
      public List<LookupResult> lookup(CharSequence typed, Set<BytesRef> contexts, boolean popular,
                                       int count) throws IOException {
        return lookup(typed, contexts, count, true, false);
      }
    };
  }

  // A search ends early only in segments that are sorted by weight, and only a merge sorts them.
  // The suggester offers no way to request one. The empty entry ensures a second segment.
  static void mergeSegments(AnalyzingInfixSuggester suggester) throws Exception {
    suggester.add(new BytesRef(""), null, 0, null);
    Field writer = AnalyzingInfixSuggester.class.getDeclaredField("writer");
    writer.setAccessible(true);
    ((IndexWriter) writer.get(suggester)).forceMerge(1);
    suggester.refresh();
  }

  static void round(Lookup suggester, Group group) throws IOException {
    long[] times = new long[group.queries.size()];
    long begin = System.nanoTime(), before = begin;
    int done = 0;
    while (done < times.length && before - begin < ROUND_NANOSECONDS) {
      suggester.lookup(group.queries.get(done), false, ANSWERS);
      long now = System.nanoTime();
      times[done++] = now - before;
      before = now;
    }
    group.rounds.add(Arrays.copyOf(times, done));
  }

  static long median(LongStream values) {
    long[] sorted = values.sorted().toArray();
    return sorted[sorted.length / 2];
  }

  static void check(Lookup suggester, Group group) throws IOException {
    int count = Math.min(CHECKED_QUERIES, group.queries.size());
    for (String query : group.queries.subList(0, count)) {
      for (Lookup.LookupResult answer : suggester.lookup(query, false, ANSWERS)) {
        group.weights += answer.value;
      }
    }
  }

  static void print(String name, Group group) {
    long mean = median(group.rounds.stream().mapToLong(
        times -> Arrays.stream(times).sum() / times.length));
    System.out.printf("%s\t%d\t%d%n", name, mean, group.weights);
  }

  public static void main(String[] args) throws Exception {
    Map<String, Group> groups = new LinkedHashMap<>();
    for (String line : Files.readAllLines(Path.of(args[1]), StandardCharsets.UTF_8)) {
      String[] parts = line.split("\t", 2);
      groups.computeIfAbsent(parts[0], name -> new Group()).queries.add(parts[1]);
    }
    AnalyzingInfixSuggester suggester = infixSuggester(new File(args[3]));
    suggester.build(new Phrases(Path.of(args[0])));
    mergeSegments(suggester);
    // The first rounds are for the compiler.
    for (int round = -10; round < Integer.parseInt(args[2]); ++round) {
      for (Group group : groups.values()) {
        if (round == 0) group.rounds.clear();
        round(suggester, group);
      }
    }
    for (Map.Entry<String, Group> group : groups.entrySet()) {
      check(suggester, group.getValue());
      print(group.getKey(), group.getValue());
    }
  }
}
